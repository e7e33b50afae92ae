/** What a node and the thread of its client listener write each other beside calls. Files and the log are the node's alone. */
import type { KeyObject } from 'node:crypto';
import type { ListenError } from '../../edge/grpc/listener.js';
import type { AuditLine } from '../../edge/identity/audit.js';
import type { TlsMaterial } from '../../edge/identity/tls-source.js';
import type { Limits } from '../config/limits.js';
import type { ScrapedFigures } from '../http/metrics.js';
import type { Taken } from '../relay/backpressure.js';

/** What the thread is started with. */
export interface ListenerSetup {
  readonly clusterId: string;
  readonly clusterName: string;
  readonly limits: Limits;
  /** Absent: plain text. */
  readonly credentials: { readonly tls: TlsMaterial; readonly tokenKeys: readonly KeyObject[] } | undefined;
  readonly taken: Taken;
}

export interface ListenerReport {
  readonly figures: ScrapedFigures;
  /** Prometheus text. */
  readonly calls: string;
  /** Of streams, since the last report. */
  readonly refusedCommands: number;
}

export interface ToListener {
  listen(address: string): void;
  serving(isServing: boolean): void;
  tls(material: TlsMaterial): void;
  tokenKeys(keys: readonly KeyObject[]): void;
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
  drained(): void;
  /** Its last letter. */
  finished(): void;
  audit(line: AuditLine): void;
  log(level: LogLevel, fields: Readonly<Record<string, unknown>>, message: string): void;
}
