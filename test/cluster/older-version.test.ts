/** What commit 08c56fd really wrote and printed, met by this build. The README beside those files says how they were made. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { runCli } from '../../src/cli/program.js';
import { processTerminal, type Terminal } from '../../src/cli/terminal.js';
import { connect } from '../../src/client/index.js';
import { RAILKV } from './faults/command-line.js';
import { NodeProcesses } from './node-processes.js';
import { projectRoot } from './project-root.js';

interface Step {
  readonly command: string;
  readonly code: number;
  readonly json: unknown;
}

const FIXTURE = join(projectRoot, 'test/cluster/written-by-08c56fd');
const script = JSON.parse(readFileSync(join(FIXTURE, 'script.json'), 'utf8')) as Record<
  'writes' | 'reads' | 'looks',
  readonly Step[]
>;

/** Fields that tell of the moment or the machine, or are words for people: only their type is promised. */
const PASSING = [
  ...['index', 'ageMs', 'seconds', 'revision', 'clusterId', 'version', 'level', 'incarnation'],
  ...['clientAddress', 'peerAddress', 'dataDirectory', 'diskFreeBytes', 'diskTotalBytes', 'rssBytes'],
  ...['uptimeMs', 'silentMs', 'cpuSeconds', 'commandsPerSecond', 'groupsAsleep', 'copies', 'leads'],
  ...['message', 'next', 'waitsFor'],
];
/** Words of a command that name a file. */
const FILES = /^(feed|layout\.yaml|cluster\.yaml|\.\/.+)$/;

let directory: string;
let cluster: NodeProcesses;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'railkv-older-'));
  cluster = await NodeProcesses.create({ directory, nodes: 1, replicas: 1, ackQuorum: 1, made: () => {} });
});
afterEach(async () => {
  await cluster.endAll('SIGKILL');
  rmSync(directory, { recursive: true, force: true });
});

function unpack(...names: string[]): void {
  execFileSync('tar', ['-xzf', join(FIXTURE, 'files.tar.gz'), '-C', directory, ...names]);
}

async function serve(): Promise<void> {
  cluster.startAll();
  await cluster.ready();
}

/** In this process: one of its own for each command would take minutes. */
async function run(command: string): Promise<Step> {
  let out = '';
  const terminal: Terminal = {
    ...processTerminal(),
    out: (text) => {
      out += typeof text === 'string' ? text : Buffer.from(text).toString();
    },
    err: () => {},
    errIsTty: false,
    env: { RAILKV_CLUSTER: cluster.seeds.join() },
  };
  const host = { terminal, connect, defaultCaller: () => 'counter', version: 'test', main: RAILKV };
  const words = command.split(' ').map((word) => (FILES.test(word) ? join(directory, word) : word));
  const code = await runCli([...words, '-o', 'json'], host, () => {});
  return { command, code, json: out === '' ? undefined : JSON.parse(out) };
}

async function done(command: string): Promise<unknown> {
  const { code, json } = await run(command);
  expect(code, `${command}: ${JSON.stringify(json)}`).toBe(0);
  return json;
}

/** An old answer as a pattern, in which passing fields match any value of their type. */
function patternOf(old: unknown, passing: readonly string[], name = ''): unknown {
  if (old === null) return null;
  // The doctor may check more than it did.
  if (Array.isArray(old) && name === 'checks')
    return expect.arrayContaining(old.map((each: object): unknown => expect.objectContaining(each)));
  if (Array.isArray(old)) return old.map((each: unknown) => patternOf(each, passing, name));
  if (typeof old === 'object')
    return Object.fromEntries(Object.entries(old).map(([key, each]) => [key, patternOf(each, passing, key)]));
  return passing.includes(name) ? expect.any(typeof old === 'number' ? Number : String) : old;
}

async function replay(steps: readonly Step[], passing: readonly string[] = PASSING): Promise<void> {
  expect(steps).not.toEqual([]);
  for (const { command, code, json } of steps)
    expect.soft(await run(command), command).toMatchObject({ code, json: patternOf(json, passing) });
}

function soldSeats(json: unknown): string[] {
  const { order } = json as { order?: { tickets: { coach: number; seat: string; state: string }[] } };
  return (order?.tickets ?? []).flatMap(({ coach, seat, state }) =>
    state === 'sold' ? [`${coach}/${seat}`] : [],
  );
}

/** Four of the train's fifteen seats are sold: exactly the eleven others are to be had. */
async function sellOut(): Promise<void> {
  const buy = 'buy --train G1 --date 2090-05-01 --from 北京南 --to 上海虹桥 --class second --passenger';
  const seats = script.reads.flatMap(({ json }) => soldSeats(json));
  for (let at = 0; at < 11; at += 1) seats.push(...soldSeats(await done(`${buy} N${at}`)));
  expect(new Set(seats).size).toBe(15);
  expect(await run(`${buy} late`)).toMatchObject({ code: 1, json: { error: { reason: 'SOLD_OUT' } } });
}

async function expectWhole(): Promise<void> {
  await serve();
  // Before any command: one sweeps the orders of its run that ended more than a day ago.
  await replay(script.reads);
  // One request id of the checkpoint and one of the log; neither sells again.
  await replay(script.writes.filter(({ command }) => /--request-id (party|last)$/.test(command)));
  await sellOut();
  expect(await done('kv decr seats')).toMatchObject({ value: 97 });
  expect(await cluster.end('n1', 'SIGTERM')).toBe(0);
  expect(await done('store audit ./data/n1')).toMatchObject({ problems: 0 });
}

describe('of commit 08c56fd', () => {
  it('the directory of a node that was killed opens whole, and sells on', async () => {
    unpack('data');
    await expectWhole();
  });

  it('a snapshot is verified and restored whole, and sells on', async () => {
    unpack('snapshot');
    await done('snapshot verify ./snapshot');
    await done('snapshot restore ./snapshot --config cluster.yaml');
    await expectWhole();
  });

  it('a script gets its exit codes, and every field of its JSON', async () => {
    unpack('feed', 'layout.yaml');
    await done('init --config cluster.yaml');
    await serve();
    await replay([...script.writes, ...script.reads, ...script.looks], [...PASSING, 'created', 'holdUntil']);
  });
});
