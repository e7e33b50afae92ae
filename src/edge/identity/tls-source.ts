/**
 * The interface through which listeners get the current TLS certificates and learn when the files are replaced. The code that
 * reads the files is in main/.
 */

export interface TlsMaterial {
  /** One or more CA certificates in PEM. The peer's certificate must chain to one of them. */
  readonly ca: string;
  /** This process's certificate in PEM, optionally followed by its chain. */
  readonly cert: string;
  readonly key: string;
}

export interface TlsSource {
  readonly current: TlsMaterial;
  /** Registers a listener that is called after each change of `current`. */
  onChange(listener: () => void): void;
}
