/**
 * The interface that a system implements to take part in the comparison. A new system needs a file here and a line in
 * `systems.ts`.
 */
import type { RepeatedCall } from '../load/h2load.js';
import type { Work } from './works.js';

export interface System {
  readonly name: string;
  /** What it runs that Node does not bring. */
  readonly needs: readonly Program[];
  /** Three nodes on free ports, ready, with all their files in a directory that is there. */
  start(directory: string, given: Given): Promise<RunningSystem>;
}

export interface Program {
  readonly program: string;
  /** Of Debian, that has it. */
  readonly package: string;
}

export interface Given {
  /** Of the answer to a query: as many others have to read. */
  readonly answerBytes: number;
  pathOf(program: string): string;
}

export interface RunningSystem {
  readonly version: string;
  /** The first process of each node. */
  readonly pids: readonly number[];
  /** Processes besides the nodes that take part in each request. Their CPU is reported separately. */
  readonly servicePids?: readonly number[];
  /** Its code is compiled while it runs: it does each work for a while before that counts. */
  readonly warmsUp?: boolean;
  /** How the work is done here. What the system cannot do, it leaves out. */
  ways(work: Work): readonly Way[];
  stop(): Promise<void>;
}

export interface Way {
  /** The system's, and what there is to say of how it is used. */
  readonly name: string;
  /** Fresh trains: before each measurement. */
  prepare(): Promise<Prepared>;
}

export interface Prepared {
  readonly load: OwnLoad | RepeatedCall;
  /** Of a sale: how many orders there are now, none of them for a seat that another has. */
  readonly sold?: () => Promise<number>;
}

/** By processes that ask as the module says; see `load/load-process.ts`. */
export interface OwnLoad {
  readonly module: string;
  readonly options: object;
}
