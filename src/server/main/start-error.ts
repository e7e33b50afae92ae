/**
 * The error for a failed node start whose cause is not cluster.yaml (ConfigError), a listener (ListenError) or the data directory
 * (StoreError).
 */

export class NodeStartError extends Error {
  override readonly name = 'NodeStartError';

  constructor(
    readonly code: 'UNKNOWN_NODE' | 'THREAD_POOL' | 'CREDENTIALS' | 'KNOWN_CLUSTER' | 'TLS_REQUIRED',
    message: string,
  ) {
    super(message);
  }
}
