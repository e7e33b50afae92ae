/**
 * The output formats of the interpreter. `own` prints everything that this core reports. `etcd` starts replicas and prints as
 * etcd-io/raft's interaction tests do, so that the two can be compared line by line. It omits what etcd lacks, such as the ack
 * quorum and the log length in a rejection.
 */
export type Dialect = 'own' | 'etcd';
