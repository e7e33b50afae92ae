/** A group of plain keys on one replica, and a consumer of its change feed, for the tests of transactions and the feed. */
import type { pb } from '../../../proto/index.js';
import type { KeyRange } from '../../../rules/cluster/range-map.js';
import { toLatin1 } from '../../latin1.js';
import {
  type FeedKind,
  type FeedRead,
  missingChanges,
  type Progress,
  readChanges,
} from '../reads/changes.js';
import { MINUTE, T0 } from './commands.js';
import { Replica } from './replica.js';

type Operation = pb.KvOperation.$Properties;

export const get = (key: string): Operation => ({ key, get: {} });
export const put = (key: string, value: string, ttlMs = 0): Operation => ({
  key,
  put: { value: Buffer.from(value), ttlMs },
});
export const remove = (key: string): Operation => ({ key, delete: {} });
export const text = (bytes: Uint8Array | null | undefined): string => Buffer.from(bytes ?? []).toString();

let requests = 0;

export class KeyGroup {
  constructor(
    public replica = new Replica(),
    public nowMs = T0,
  ) {}

  /** Applies the commands in one entry. */
  send(...bodies: pb.Command.$Properties[]): readonly pb.Answer.$Properties[] {
    const { rangeVersion } = this.replica.range;
    const sent = bodies.map((body) => {
      requests += 1;
      return {
        command: { requestId: `r${requests}`, notAfterMs: this.nowMs + MINUTE, ...body },
        rangeVersion,
      };
    });
    return this.replica.send(this.nowMs, ...sent);
  }

  txn(kvTxn: pb.KvTxn.$Properties): pb.Answer.$Properties {
    return this.send({ kvTxn })[0]!;
  }

  run(...success: Operation[]): pb.Answer.$Properties {
    return this.txn({ success });
  }

  /** Applies the entry that the leader's timer proposes. */
  tickAt(nowMs: number): void {
    this.nowMs = nowMs;
    this.replica.apply(this.replica.machine.expireEntry(nowMs));
  }

  read(key: string): { value: string; revision: number; expiresMs: number } | undefined {
    const stored = this.replica.machine.state.keys.read(key);
    return stored && { ...stored, value: text(stored.value) };
  }
}

export class Consumer {
  constructor(
    private readonly kind: FeedKind,
    public progress: Progress = { after: 0, pass: undefined },
    private readonly ticket = '',
    /** The followed keys. The default is the replica's whole range. */
    private readonly range?: KeyRange,
  ) {}

  page(replica: Replica, limit = 1_000): pb.ChangesResponse.$Properties {
    const { machine } = replica;
    const range = this.range ?? replica.range;
    const start = toLatin1(range.start) || '\0';
    const read: FeedRead = {
      ...this.progress,
      kind: this.kind,
      ticket: this.ticket,
      start,
      end: toLatin1(range.end) || '\xff',
      limit,
    };
    replica.load(() => missingChanges(machine, read));
    const { items, progress } = readChanges(machine, read);
    this.progress = progress;
    return items;
  }

  /** Reads to the end of the pass, and describes each item in a few words. */
  pass(replica: Replica, limit?: number): string[] {
    const found: string[] = [];
    do {
      const { keys, runs, orders } = this.page(replica, limit);
      for (const { key, deleted, value } of keys ?? [])
        found.push(deleted ? `${key} deleted` : `${key}=${text(value)}`);
      for (const { run } of runs ?? []) found.push(`${run?.train} ${run?.date}`);
      for (const { order } of orders ?? []) found.push(`${order?.ref?.orderId} ${order?.state}`);
    } while (this.progress.pass !== undefined);
    return found;
  }
}
