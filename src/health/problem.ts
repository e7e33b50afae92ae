/** A problem in the cluster, as `railkv status` and `railkv doctor` report it. */

export interface Problem {
  /** These values appear in JSON output and must not change. */
  readonly kind:
    | 'group-without-leader'
    | 'replica-damaged'
    | 'replicas-differ'
    | 'sales-refused'
    | 'node-silent'
    | 'low-disk'
    | 'cache-too-small'
    | 'clock'
    | 'certificate'
    | 'versions-differ'
    | 'no-order-service'
    | 'orders-unattended'
    | 'money-late'
    | 'money-failed';
  /** The affected node or group, or `cluster` or `orders`. */
  readonly subject: string;
  readonly message: string;
  readonly next: string;
}
