/**
 * The control messages between the node's thread and the client listener's thread. Calls have their own messages (`relay/`). Only
 * the node's thread reads files and writes logs.
 */

import type { KeyObject } from 'node:crypto';
import type { MessagePort } from 'node:worker_threads';
import type { ListenError } from '../../edge/grpc/listener.js';
import type { Withdrawals } from '../../edge/identity/withdrawals.js';
import type { TlsMaterial } from '../../env/tls-files.js';
import type { Limits } from '../config/limits.js';
import type { ScrapedStats } from '../http/metrics.js';
import type { Taken } from '../relay/backpressure.js';

/** The `workerData` of the listener thread. */
export interface ListenerSetup {
  readonly clusterId: string;
  readonly clusterName: string;
  readonly nodeId: string;
  readonly limits: Limits;
  /** Undefined if the listener uses plaintext. */
  readonly credentials:
    | {
        readonly tls: TlsMaterial;
        readonly tokenKeys: readonly KeyObject[];
        readonly withdrawals: Withdrawals;
      }
    | undefined;
  readonly taken: Taken;
  /** Delivers the setups of scratch listeners. They cannot use the mailbox, because each transfers a port. */
  readonly scratch: MessagePort;
}

export interface ListenerReport {
  readonly stats: ScrapedStats;
  /** The call metrics in Prometheus text format. */
  readonly calls: string;
  /** The number of streamed commands that admission control rejected since the last report. */
  readonly refusedCommands: number;
}

export interface ToListener {
  listen(address: string): void;
  /** @param isPaid whether the sales mode may be `paid` */
  cluster(peersWallMs: number, isPaid: boolean): void;
  serving(isServing: boolean, isCutOff: boolean): void;
  tls(material: TlsMaterial): void;
  tokenKeys(keys: readonly KeyObject[]): void;
  withdrawals(list: Withdrawals): void;
  report(): void;
  drain(): void;
  finish(): void;
}

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

export interface FromListener {
  loaded(): void;
  listening(address: string): void;
  cannotListen(code: ListenError['code'], message: string): void;
  reported(report: ListenerReport): void;
  load(busiestCaller: string, refused: readonly string[]): void;
  drained(): void;
  /** The last message that the listener thread sends. */
  finished(): void;
  audit(text: string, isOrder: boolean): void;
  log(level: LogLevel, fields: Readonly<Record<string, unknown>>, message: string): void;
}
