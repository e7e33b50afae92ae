/** Tests how long a request id protects its command: a day if the caller chose it, and until its own expiry if the SDK generated it. */
import { describe, expect, it } from 'vitest';
import { encodeExpiry } from '../../../proto/generated-ids.js';
import type { pb } from '../../../proto/index.js';
import { plainKey, runKey } from '../../../proto/keys.js';
import { LEVEL_32_ENTRY_FORMAT } from '../../../proto/versions.js';
import { DAY_MS } from '../../../rules/dates.js';
import { REQUEST_TREE_BUCKET } from '../../state/physical-key.js';
import { follow, MINUTE, publish, purchase, RUN, setSale, setSaleTimes, T0 } from '../testing/commands.js';
import { cut } from '../testing/cut.js';
import { text } from '../testing/key-group.js';
import { Replica } from '../testing/replica.js';

const HOUR = 60 * MINUTE;
/** Three days before the departure. */
const START = T0 - 3 * DAY_MS;

type Command = pb.Command.$Properties;

/** Sends a command as the SDK does if the application has passed the id. */
function send(replica: Replica, nowMs: number, requestId: string, body: Command, maybeDone = true) {
  const command = { ...body, requestId, notAfterMs: nowMs + MINUTE };
  return replica.send(nowMs, { command, maybeDone, rangeVersion: replica.range.rangeVersion })[0]!;
}

function settle(replica: Replica, nowMs: number, asked: pb.GetOutcome.$Properties): string {
  const getOutcome = { ...(!asked.key && { run: RUN }), ...asked };
  return send(replica, nowMs, 'question', { getOutcome }, false).asked?.refusal?.reason ?? 'done';
}

/** Applies the entries with which a leader sweeps an idle group. @returns their number */
function sweep(replica: Replica, nowMs: number): number {
  let entries = 0;
  for (; (replica.machine.state.nextSweepMs ?? Infinity) < nowMs; entries += 1)
    replica.apply(replica.machine.sweepEntry(nowMs));
  return entries;
}

function published(format = LEVEL_32_ENTRY_FORMAT): Replica {
  const replica = new Replica();
  replica.format = format;
  send(replica, START, 'publish', publish(), false);
  return replica;
}

const buy = (passenger: string, holdMs = 0): Command => purchase({ passengers: [passenger], holdMs });
const take = (key: string): Command => ({ kvDecrement: { key, by: 1 } });
const fill = (key: string): Command => ({ kvPut: { key, value: Buffer.from('10') } });
const commandId = (notAfterMs: number): string => `${encodeExpiry(notAfterMs)}-0123456789abcdef`;
const orderId = (notAfterMs: number): string => `0123456789abcdef-${encodeExpiry(notAfterMs)}`;

describe('an id that the caller chose', () => {
  it.each([
    [LEVEL_32_ENTRY_FORMAT - 1, false],
    [LEVEL_32_ENTRY_FORMAT, true],
  ])('in entries of format %i is replayed after a day and a snapshot: %s', (format, isKept) => {
    const replica = published(format);
    send(replica, START, 'fill', fill('k'));
    send(replica, START, 'take', take('k'));
    send(replica, START, 'order', buy('a', HOUR));
    send(replica, START, 'confirm', follow('confirm', 'order'));
    replica.installSnapshot();
    const nowMs = START + DAY_MS;
    sweep(replica, nowMs);
    expect(text(send(replica, nowMs, 'take', take('k')).kv?.value)).toBe(isKept ? '9' : '8');
    const again = send(replica, nowMs, 'confirm', follow('confirm', 'order'));
    expect(again.refusal?.reason).toBe(isKept ? undefined : 'NOT_A_HOLD');
    expect(replica.store.rowsOf(REQUEST_TREE_BUCKET).size > 0).toBe(isKept);
  });

  it('is refused with other arguments, and settled as done, for a day', () => {
    const replica = published();
    send(replica, START, 'sale', setSale(false));
    send(replica, START, 'put', fill('k'));
    const nowMs = START + DAY_MS;
    sweep(replica, nowMs);
    expect(send(replica, nowMs, 'sale', setSale(true)).refusal?.reason).toBe('REQUEST_ID_REUSED');
    expect(send(replica, nowMs, 'put', take('k')).refusal?.reason).toBe('REQUEST_ID_REUSED');
    expect(settle(replica, nowMs, { askedRequestId: 'sale' })).toBe('done');
    expect(settle(replica, nowMs, { askedRequestId: 'put', key: 'k' })).toBe('done');
  });

  it('does not hold again for a day, although its hold was cancelled at once', () => {
    const replica = published();
    send(replica, START, 'order', buy('a', MINUTE));
    send(replica, START, 'cancel', follow('cancel', 'order'));
    expect(settle(replica, START + DAY_MS, { askedRequestId: 'order' })).toBe('done');
    expect(send(replica, START + DAY_MS, 'order', buy('a', MINUTE)).repeated).toBe(true);
  });

  it('cannot run for a day after it was settled as never, even if its sender calls it a first attempt', () => {
    const replica = published();
    expect(settle(replica, START, { askedRequestId: 'order' })).toBe('ABANDONED');
    expect(settle(replica, START, { askedRequestId: 'put', key: 'k' })).toBe('ABANDONED');
    replica.restart();
    const nowMs = START + DAY_MS;
    sweep(replica, nowMs);
    expect(send(replica, nowMs, 'order', buy('a'), false).refusal?.reason).toBe('ABANDONED');
    expect(send(replica, nowMs, 'put', fill('k')).refusal?.reason).toBe('ABANDONED');
  });

  it('stays usable if the SDK only asks for its result at a timeout', () => {
    const replica = published();
    const asked = { askedRequestId: 'order', askedNotAfterMs: START + MINUTE, leavesOpen: true };
    expect(settle(replica, START, asked)).toBe('REQUEST_EXPIRED');
    expect(send(replica, START, 'order', buy('a')).order?.state).toBe('sold');
    expect(settle(replica, START, asked)).toBe('done');
  });

  it('keeps a final refusal for a day, although its cause has ended', () => {
    const replica = published();
    send(replica, START, 'close', setSale(false));
    expect(send(replica, START, 'order', buy('a')).refusal?.reason).toBe('SALE_CLOSED');
    send(replica, START, 'open', setSale(true));
    expect(send(replica, START + DAY_MS, 'order', buy('a')).refusal?.reason).toBe('SALE_CLOSED');
  });

  it('may run in a later call after a passing refusal, unless it was settled', () => {
    const replica = published();
    send(replica, START, 'times', setSaleTimes({ opensMs: [START + 1_000] }));
    for (const id of ['again', 'settled'])
      expect(send(replica, START, id, buy(id)).refusal?.reason).toBe('NOT_YET_ON_SALE');
    expect(settle(replica, START, { askedRequestId: 'settled' })).toBe('NOT_YET_ON_SALE');
    const delayed = { ...buy('again'), requestId: 'again', notAfterMs: START + MINUTE };
    const [duplicate] = replica.send(START + 2_000, { command: delayed, maybeDone: true });
    expect(duplicate?.refusal?.reason).toBe('NOT_YET_ON_SALE');
    expect(send(replica, START + 2_000, 'again', buy('again')).order?.state).toBe('sold');
    expect(send(replica, START + 2_000, 'settled', buy('settled')).refusal?.reason).toBe('NOT_YET_ON_SALE');
  });

  it('is kept although a leader that has not heard of the rise writes the previous format', () => {
    const replica = published();
    send(replica, START, 'fill', fill('k'));
    replica.restart();
    replica.format = LEVEL_32_ENTRY_FORMAT - 1;
    send(replica, START, 'take', take('k'));
    sweep(replica, START + DAY_MS);
    expect(send(replica, START + DAY_MS, 'take', take('k')).repeated).toBe(true);
  });

  it('follows its run or key through splits', () => {
    const runs = ['G1', 'G10', 'G2'].flatMap((train) =>
      ['2026-12-01', '2026-12-02'].map((date) => ({ ...RUN, train, date })),
    );
    const whole = new Replica();
    const ids = Array.from({ length: 60 }, (_, at) => `id-${at}`);
    for (const id of ids) {
      for (const run of runs) send(whole, START, id, { setSale: { run, open: true } });
      for (const key of ['a', 'z']) send(whole, START, id, fill(key));
    }
    const { left: lines, right: z } = cut(whole, plainKey('m'));
    const { left: first, right: rest } = cut(lines, runKey(RUN.line, 'G1', '2026-12-02'));
    const { left: second, right: third } = cut(rest, runKey(RUN.line, 'G2', '2026-12-01'));
    const owners = [first, second, second, second, third, third];
    const nowMs = START + DAY_MS;
    for (const id of ids) {
      for (const [at, run] of runs.entries())
        expect(send(owners[at]!, nowMs, id, { setSale: { run, open: true } }).repeated).toBe(true);
      expect(send(third, nowMs, id, fill('a')).repeated).toBe(true);
      expect(send(z, nowMs, id, fill('z')).repeated).toBe(true);
    }
  });
});

describe('the records of a busy run', () => {
  const COUNT = 8_000;
  function busy(afterEntry: (replica: Replica) => void = () => undefined): Replica {
    const replica = published();
    for (let from = 0; from < COUNT; from += 500) {
      const sent = Array.from({ length: 500 }, (_, at) => ({
        command: follow('cancel', 'none', { requestId: `id-${from + at}`, notAfterMs: START + MINUTE }),
        caller: 'erased-buyer',
        maybeDone: true,
      }));
      replica.send(START, ...sent);
      afterEntry(replica);
    }
    replica.restart();
    return replica;
  }

  it('are read one path at a time, are not in the index of the run, and do not name their caller', () => {
    const replica = busy();
    const command = follow('cancel', 'none', { requestId: 'id-7', notAfterMs: START + HOUR });
    const [answer] = replica.send(START + HOUR, { command, caller: 'erased-buyer', maybeDone: true });
    expect(answer?.repeated).toBe(true);
    expect(replica.store.reads.length).toBeLessThan(15);
    expect(replica.run().shrink()).toBeLessThan(20_000);
    expect(replica.store.dump().join()).not.toContain(Buffer.from('erased-buyer').toString('hex'));
  });

  it('can all be evicted from memory, which changes no row', () => {
    const evict = ({ cache }: Replica): void => {
      cache.trim(0);
      expect(cache.bytes).toBe(0);
    };
    const [evicted, kept] = [busy(evict), busy()];
    expect(evicted.store.dump()).toEqual(kept.store.dump());
  });

  it('are deleted in small steps after a day', () => {
    const replica = busy();
    expect(sweep(replica, START + DAY_MS)).toBe(0);
    expect(sweep(replica, START + DAY_MS + HOUR)).toBeGreaterThan(4);
    replica.checkpoint();
    expect(replica.store.rowsOf(REQUEST_TREE_BUCKET).size).toBeLessThan(5);
  });
});

describe('a generated id that the caller repeats', () => {
  it('is replayed until it expires, and never runs afterwards', () => {
    const replica = published();
    const id = commandId(START + MINUTE);
    send(replica, START, 'fill', fill('k'));
    send(replica, START, id, take('k'), false);
    expect(send(replica, START + 1_000, id, take('k')).repeated).toBe(true);
    for (const nowMs of [START + 2 * MINUTE, START + 30 * DAY_MS])
      expect(send(replica, nowMs, id, take('k')).refusal?.reason).toBe('REQUEST_EXPIRED');
  });

  it('is replayed while its order exists, and is neither run nor denied after that', () => {
    const replica = published();
    const id = orderId(START + MINUTE);
    send(replica, START, id, buy('a', MINUTE), false);
    expect(send(replica, START + HOUR, id, buy('a', MINUTE)).repeated).toBe(true);
    const nowMs = START + 2 * DAY_MS;
    expect(send(replica, nowMs, id, buy('a', MINUTE)).refusal?.reason).toBe('REQUEST_EXPIRED');
    expect(settle(replica, nowMs, { askedRequestId: id })).toBe('REQUEST_EXPIRED');
  });

  it('is settled as never for hours if it placed no order, and leaves no record in the tree', () => {
    const replica = published();
    const id = orderId(START + MINUTE);
    expect(settle(replica, START + 20 * HOUR, { askedRequestId: id })).toBe('ABANDONED');
    expect(send(replica, START + 21 * HOUR, id, buy('a')).refusal?.reason).toBe('REQUEST_EXPIRED');
    expect(replica.machine.state.nextSweepMs).toBeUndefined();
  });
});
