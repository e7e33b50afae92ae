import { beforeEach, describe, expect, it } from 'vitest';
import type { BucketId, Rows } from '../../../store/state/bucket.js';
import { testEnv } from '../../../store/testing/world.js';
import { requestRow, runBucket } from '../../../store/tickets/buckets.js';
import { publish, purchase, RUN, T0 } from '../../../store/tickets/testing/commands.js';
import { Replica } from '../../../store/tickets/testing/replica.js';
import { BucketLoads } from './bucket-loads.js';
import { DECODE_MS, LOADS_MAX, LoadQueue, READ_LOADS_MAX } from './load-queue.js';

const BUCKET = runBucket(RUN.line, RUN.train, RUN.date);

/** Turns of an event loop that the test lets pass. */
class Turns {
  #next: (() => void)[] = [];
  readonly clock = { ...testEnv().clock, soon: (run: () => void) => void this.#next.push(run) };

  /** @returns whether anything was waiting for one */
  async pass(): Promise<boolean> {
    for (let i = 0; i < 50; i += 1) await Promise.resolve();
    const due = this.#next.splice(0);
    for (const run of due) run();
    for (let i = 0; i < 50; i += 1) await Promise.resolve();
    return due.length > 0;
  }
}

describe('a run with thousands of requests', () => {
  it('has its index rebuilt over many turns, unknown until the end, while others are loaded', async () => {
    const REQUESTS = 1_500;
    const replica = new Replica();
    replica.one(T0, publish());
    replica.one(T0, publish({ run: { ...RUN, train: 'G2' } }));
    const buyers = Array.from({ length: REQUESTS }, (_, at) => purchase({ passengers: [`p${at}`] }));
    replica.send(T0, ...buyers.map((command) => ({ command })));
    replica.restart();
    const { store, machine } = replica;
    store.dropIndexes();
    const turns = new Turns();
    const owner = { state: store, machine, halt: expect.unreachable };
    const loads = new BucketLoads(owner, new LoadQueue(), turns.clock);
    const isKnown = (train: string) =>
      machine.state.runs.peek(runBucket(RUN.line, train, RUN.date)) !== undefined;
    const large = loads.load([BUCKET]);
    const small = loads.load([runBucket(RUN.line, 'G2', RUN.date)], true);
    let passed = 0;
    for (; !isKnown(RUN.train); passed += 1) {
      expect(await turns.pass()).toBe(true);
      expect(isKnown('G2')).toBe(true);
    }
    expect(passed).toBeGreaterThan(5);
    await Promise.all([large, small]);
    expect(
      buyers.filter(({ requestId }) => replica.run().requests.get(requestRow('ann', requestId ?? ''))),
    ).toHaveLength(REQUESTS);
  });
});

it('keeps each turn short while many buckets are decoded at once', async () => {
  const ROWS = 100;
  const turns = new Turns();
  let nowMs = 0;
  const clock = { ...turns.clock, monotonicMs: () => nowMs };
  function* adopt() {
    for (let row = 0; row < ROWS; row += 1) {
      nowMs += 1 / 8;
      yield 100;
    }
  }
  const state = { isLoaded: () => false, load: async () => new Map() };
  const owner = { state, machine: { adopt }, halt: expect.unreachable };
  const buckets = Array.from({ length: LOADS_MAX }, (_, at) => `run${at}`);
  const loaded = new BucketLoads(owner, new LoadQueue(), clock).load(buckets, true);
  for (let isWaiting = true; isWaiting;) {
    const beforeMs = nowMs;
    isWaiting = await turns.pass();
    // The first pass also includes the turn in which the loads began.
    expect(nowMs - beforeMs).toBeLessThanOrEqual(2 * DECODE_MS);
  }
  await loaded;
  expect(nowMs).toBe((LOADS_MAX * ROWS) / 8);
});

describe('loads of a node', () => {
  const turns = new Turns();
  let begun: BucketId[];
  let finish: Map<BucketId, (rows: Rows) => void>;
  let queue: LoadQueue;

  const replicaLoads = () =>
    new BucketLoads(
      {
        state: {
          isLoaded: () => false,
          load: (bucket) => {
            begun.push(bucket);
            return new Promise((resolve) => finish.set(bucket, resolve));
          },
        },
        machine: { adopt: () => [] },
        halt: expect.unreachable,
      },
      queue,
      turns.clock,
    );
  const named = (name: string, count: number) => Array.from({ length: count }, (_, at) => `${name}${at}`);
  const end = async (bucket: BucketId) => {
    finish.get(bucket)?.(new Map());
    await turns.pass();
  };

  beforeEach(() => {
    begun = [];
    finish = new Map();
    queue = new LoadQueue();
  });

  it('have a concurrency limit for the reads of all groups, and start oldest first', async () => {
    void replicaLoads().load(named('a', READ_LOADS_MAX + 1));
    void replicaLoads().load(named('b', 2));
    await turns.pass();
    expect(begun).toEqual(named('a', READ_LOADS_MAX));
    await end('a3');
    await end('a0');
    expect(begun.slice(READ_LOADS_MAX)).toEqual([`a${READ_LOADS_MAX}`, 'b0']);
  });

  it('have priority if an entry needs them, even if a read requested them first', async () => {
    const loads = replicaLoads();
    void loads.load(named('a', 100));
    await turns.pass();
    void loads.load(['a99', ...named('b', LOADS_MAX)], true);
    await turns.pass();
    expect(begun).toHaveLength(LOADS_MAX);
    expect(begun.slice(READ_LOADS_MAX, READ_LOADS_MAX + 2)).toEqual(['a99', 'b0']);
    await end('a0');
    expect(begun.at(-1)).toBe(`b${LOADS_MAX - READ_LOADS_MAX - 1}`);
  });

  it('are suspended during a split, which waits only for those in progress', async () => {
    const loads = replicaLoads();
    const all = loads.load(named('a', READ_LOADS_MAX + 1));
    await turns.pass();
    const held = loads.hold();
    for (const bucket of named('a', READ_LOADS_MAX)) await end(bucket);
    const letGo = await held;
    expect(begun).toHaveLength(READ_LOADS_MAX);
    letGo();
    await turns.pass();
    await end(`a${READ_LOADS_MAX}`);
    await all;
  });

  it('can be held by only one caller at a time', async () => {
    const loads = replicaLoads();
    const release = await loads.hold();
    await expect(loads.hold()).rejects.toThrow('already held');
    release();
    await expect(loads.hold()).resolves.toBeTypeOf('function');
  });

  it('end when the replica closes, and free their slots', async () => {
    const loads = replicaLoads();
    const all = loads.load(named('a', 2 * READ_LOADS_MAX));
    await turns.pass();
    loads.close();
    for (const bucket of named('a', READ_LOADS_MAX)) await end(bucket);
    await expect(all).rejects.toMatchObject({ code: 'CLOSED' });
    await expect(loads.load(['b'])).rejects.toMatchObject({ code: 'CLOSED' });
    void replicaLoads().load(['c']);
    await turns.pass();
    expect(begun).toEqual([...named('a', READ_LOADS_MAX), 'c']);
  });
});
