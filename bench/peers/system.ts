/**
 * The interface that a system implements to take part in the comparison. A new system needs a file here and a line in
 * `systems.ts`.
 */
import type { Timetable } from '../day/timetable.js';
import type { RepeatedCall } from '../load/h2load.js';
import type { Work } from './works.js';

export interface System {
  readonly name: string;
  /** The external programs that must be installed to run this system. */
  readonly needs: readonly Program[];
  /** Starts three nodes on free ports and waits until they are ready. They keep all their files in `directory`, which exists. */
  start(directory: string, given: Given): Promise<RunningSystem>;
}

export interface Program {
  readonly program: string;
  /** The Debian package that provides the program. */
  readonly package: string;
}

export interface Given {
  /** The size of railkv's response to a query. The other systems must read the same number of bytes. */
  readonly answerBytes: number;
  /** Returns the timetable of the searches, which is the same for all systems. */
  readonly timetable: () => Promise<Timetable>;
  pathOf(program: string): string;
}

export interface RunningSystem {
  readonly version: string;
  /** The first process of each node. */
  readonly pids: readonly number[];
  /** Processes besides the nodes that take part in each request. Their CPU is reported separately. */
  readonly servicePids?: readonly number[];
  /** True if the system is JIT-compiled. It then runs each workload for a while before it is measured. */
  readonly warmsUp?: boolean;
  /** Returns the ways in which this system can run the workload. The list is empty if the system does not support it. */
  ways(work: Work): readonly Way[];
  stop(): Promise<void>;
}

export interface Way {
  /** The system's name, plus a note on how it is used if that is needed. */
  readonly name: string;
  /** True if this way has a JIT-compiled server although the system has none. */
  readonly warmsUp?: boolean;
  /**
   * Creates fresh trains. It is called before each measurement.
   * @param requests The number of requests that are expected, if the workload has a fixed rate.
   */
  prepare(requests?: number): Promise<Prepared>;
  /** Returns the reason why the results are invalid, if any. It is called after all measurements, because it may fill caches. */
  check?(): Promise<string | undefined>;
}

export interface Prepared {
  readonly load: OwnLoad | RepeatedCall;
  /** Replaces `RunningSystem.servicePids`, for a process that only this workload needs. */
  readonly servicePids?: readonly number[];
  /** The number of generator processes, if the load needs a certain one. */
  readonly processes?: number;
  /** For sale workloads, returns the current number of orders. No two of them may have the same seat. */
  readonly sold?: () => Promise<number>;
}

/** A load that our own generator processes send, using the requests that `module` defines. See `load/load-process.ts`. */
export interface OwnLoad {
  readonly module: string;
  readonly options: object;
}
