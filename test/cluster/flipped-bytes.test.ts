/**
 * Flips one byte in a stopped node's files. Either the corruption is reported or no data depended on the byte, and corrupt data
 * is never served. The audit checks many positions, and a node is started beside its peers for a few of each kind.
 */
import { cpSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../until.js';
import {
  contents,
  type Flip,
  flippedCopy,
  flipsOf,
  kindOf,
  nameOf,
  problemsOf,
} from './faults/flipped-copy.js';
import { TicketCluster } from './faults/ticket-cluster.js';

const NODE = 'n3';
const PLACES_PER_FILE = 6;

let cluster: TicketCluster;
/** The path of an unmodified copy of the stopped node's data directory. */
let pristine: string;
let scratch: string;
const noticed: { readonly flip: Flip; readonly problems: readonly string[] }[] = [];

beforeAll(async () => {
  cluster = await TicketCluster.start();
  for (let round = 0; round < 4; round += 1) await cluster.buyEverywhere();
  // Restart the node, because LevelDB turns its write-ahead log into a table when it is opened. Both kinds of file then hold
  // data.
  await cluster.nodes.end(NODE, 'SIGTERM');
  cluster.nodes.start(NODE);
  await cluster.nodes.ready([NODE]);
  for (let round = 0; round < 4; round += 1) await cluster.buyEverywhere();
  await until(caughtUp);
  await cluster.nodes.end(NODE, 'SIGTERM');
  pristine = join(cluster.directory, 'pristine');
  scratch = join(cluster.directory, 'scratch');
  renameSync(cluster.nodes.dataDirectory(NODE), pristine);
});
afterAll(() => cluster.end());

async function caughtUp(): Promise<boolean> {
  const all = await Promise.all(['n1', 'n2', NODE].map((node) => cluster.status(node)));
  const applied = all.map((status) =>
    status?.groups.map((each) => `${each.group}:${each.applied}`).join(' '),
  );
  return applied.every((each) => each !== undefined && each !== '' && each === applied[0]);
}

/** Replaces the node's data directory with a copy in which the given byte is flipped. */
function damageNode(flip: Flip): void {
  flippedCopy(pristine, flip, cluster.nodes.dataDirectory(NODE));
}

/** Finds a flip in the given kind of file for which the audit reported `problem`. */
function find(kind: string, problem: RegExp): Flip {
  const found = noticed.find(
    ({ flip, problems }) => kindOf(flip) === kind && problem.test(problems.join('\n')),
  );
  if (found === undefined) throw new Error(`no flipped byte in a ${kind} was ${problem}`);
  return found.flip;
}

/**
 * Returns the node's data directory with all applied data in LevelDB tables. The node is restarted for this, because LevelDB
 * turns its write-ahead log into a table when it is opened. The newest table then has the last version of each row.
 */
async function restedDirectory(): Promise<string> {
  cpSync(pristine, cluster.nodes.dataDirectory(NODE), { recursive: true });
  for (let start = 0; start < 2; start += 1) {
    cluster.nodes.start(NODE);
    await cluster.nodes.ready([NODE]);
    await until(caughtUp);
    await cluster.nodes.end(NODE, 'SIGTERM');
  }
  const rested = join(cluster.directory, 'rested');
  renameSync(cluster.nodes.dataDirectory(NODE), rested);
  return rested;
}

/** Chooses a byte of a passenger's name in the newest table. LevelDB does not detect this flip, but the row's checksum does. */
function flipInARow(directory: string): Flip {
  const tables = readdirSync(join(directory, 'state')).filter((name) => name.endsWith('.ldb'));
  for (const file of tables.sort().reverse()) {
    const at = readFileSync(join(directory, 'state', file)).indexOf('rider-');
    if (at >= 0) return { database: 'state', file, at: at + 'rider-'.length };
  }
  throw new Error('no table names a passenger');
}

describe('one flipped byte', () => {
  it('is reported by store audit whenever any data depends on it', async () => {
    const whole = join(cluster.directory, 'whole');
    cpSync(pristine, whole, { recursive: true });
    const [log, state] = [await contents(whole, 'log'), await contents(whole, 'state')];
    const missed: string[] = [];
    for (const flip of flipsOf(pristine, PLACES_PER_FILE)) {
      flippedCopy(pristine, flip, scratch);
      const problems = await problemsOf(scratch);
      if (problems.length > 0) {
        expect(problems.join('\n')).toMatch(/corrupt|was durable|digest|missing|damaged/);
        noticed.push({ flip, problems });
        continue;
      }
      // LevelDB drops the unreadable part of its write-ahead log. In the `state` database this loses a whole checkpoint, which is
      // safe: an earlier checkpoint remains, and the Raft log is complete from there on. All other data must be unchanged.
      const same = (await contents(scratch, 'log')) === log;
      const earlier = kindOf(flip) === 'state log' || (await contents(scratch, 'state')) === state;
      if (!same || !earlier) missed.push(nameOf(flip));
    }
    expect(missed).toEqual([]);
    expect([...new Set(noticed.map(({ flip }) => kindOf(flip)))]).toEqual(
      expect.arrayContaining(['log ldb', 'log log', 'state ldb']),
    );
  });

  it('in a table keeps the audit from opening the databases, because LevelDB might compact the corrupt table', async () => {
    const dataFiles = (): string[] => flipsOf(scratch, 1).map(nameOf);
    for (const kind of ['log ldb', 'state ldb']) {
      flippedCopy(pristine, find(kind, /the block at/), scratch);
      const before = dataFiles();
      await problemsOf(scratch);
      expect(dataFiles()).toEqual(before);
    }
  });

  it.each([
    ['log ldb', /its footer is corrupt/],
    ['log log', /^log: the log of this node is damaged/],
  ])('in a %s stops the node at startup with an error that explains why', async (kind, problem) => {
    const books = await cluster.books();
    damageNode(find(kind, problem));
    cluster.nodes.start(NODE);
    expect(await cluster.nodes.ended(NODE)).toBe(1);
    expect(cluster.nodes.logTail(NODE, 1)).toMatch(
      /^error: .* (damaged|corrupt).* remove the node from the cluster, and let it join as a new one with an empty directory \(DAMAGED\)$/,
    );
    expect(await cluster.books()).toBe(books);
    await cluster.buyEverywhere();
    const audited = await cluster.cli(['store', 'audit', cluster.nodes.dataDirectory(NODE)]);
    expect(audited).toMatchObject({ code: 5 });
    expect(audited.out).toMatch(/problem: log: .*corrupt|problem: log: .*Keep the directory/);
  });

  it('in a row stops only that replica, which reports it and serves nothing until it is replaced', async () => {
    await cluster.client.operations.setMaintenance({ on: true, reason: 'to look at the damage' });
    rmSync(cluster.nodes.dataDirectory(NODE), { recursive: true, force: true });
    const rested = await restedDirectory();
    flippedCopy(rested, flipInARow(rested), cluster.nodes.dataDirectory(NODE));
    cluster.nodes.start(NODE);
    await cluster.nodes.ready([NODE]);
    await cluster.buyEverywhere(); // makes the node read the corrupt row
    const damaged = async (): Promise<number[]> =>
      ((await cluster.status(NODE))?.groups ?? [])
        .filter(({ role }) => role === 'damaged')
        .map(({ group }) => group);
    await until(async () => (await damaged()).length > 0);
    const [group, ...more] = await damaged();
    expect(more).toEqual([]);
    const { code, out } = await cluster.cliProcess(['status']);
    expect(code).toBe(5);
    expect(out).toMatch(
      new RegExp(`problem: the replica of group ${group} .* on ${NODE} is corrupt and has stopped`),
    );
    const scan = cluster.client.cluster.scanReplica(NODE, group!);
    await expect(
      (async () => {
        for await (const _chunk of scan);
      })(),
    ).rejects.toMatchObject({ reason: 'REPLICA_DAMAGED' });
    await cluster.buyEverywhere();
    // The replica is still marked as corrupt after a restart, so it cannot rejoin its group by voting.
    await cluster.nodes.end(NODE, 'SIGTERM');
    cluster.nodes.start(NODE);
    await cluster.nodes.ready([NODE]);
    await until(async () => (await damaged()).includes(group!));
    await cluster.client.operations.setMaintenance({ on: false });
    await until(async () => (await damaged()).length === 0);
    await cluster.buyEverywhere();
  });
});
