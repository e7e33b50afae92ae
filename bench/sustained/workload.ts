/** The interface between the sustained benchmark and its workloads. */
import type { RailkvClient } from '../../src/client/index.js';
import type { NodeProcesses } from '../../test/cluster/node-processes.js';

export interface Workload {
  readonly title: string;
  /** Prepares a new, empty cluster. This time is not measured. */
  setUp(client: RailkvClient, nodes: NodeProcesses): Promise<PreparedWorkload>;
}

export interface PreparedWorkload {
  /** Measured one after the other. Runs are compared by the last phase. */
  readonly phases: readonly Phase[];
  /** Checks the stored data against the responses. @returns One sentence for each difference. */
  audit(): Promise<string[]>;
}

export interface Phase {
  /** The requests, as a plural noun. */
  readonly name: string;
  readonly requests: number;
  /** The workload cannot have more requests in flight than this. */
  readonly atOnceMax?: number;
  /** Sends request `n`, counted from 0. Rejects if it fails or the response is wrong. */
  send(n: number): Promise<unknown>;
}
