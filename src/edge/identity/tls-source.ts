/**
 * The interface through which listeners get the current TLS certificates and learn when the files are replaced. The code that
 * reads the files is in main/.
 */
import type { TlsMaterial } from '../../env/tls-files.js';

export interface TlsSource {
  readonly current: TlsMaterial;
  /** Registers a listener that is called after each change of `current`. */
  onChange(listener: () => void): void;
}
