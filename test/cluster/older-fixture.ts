/** Opens the files that a released commit wrote, and replays the commands that it answered. See the README in each `written-by-*` folder. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { connectGrpc as connect } from '../../src/client/grpc/connect.js';
import { restoreKey } from '../../src/rules/cluster/restore-record.js';
import { until } from '../until.js';
import { LONG_TIMEOUTS, railkvInProcess } from './faults/in-process.js';
import { NodeProcesses } from './node-processes.js';
import { projectRoot } from './project-root.js';
import type { ServerProcess } from './server-process.js';
import { shiftedDate, shiftedEnvironment } from './shifted-clock.js';

export interface Step {
  readonly command: string;
  readonly code: number | null;
  readonly json: unknown;
}

const folderOf = (commit: string): string => join(projectRoot, `test/cluster/written-by-${commit}`);

export const scriptOf = (commit: string): unknown =>
  JSON.parse(readFileSync(join(folderOf(commit), 'script.json'), 'utf8'));

/** Output fields that depend on the time or the machine, or hold human-readable text. Only their type must stay compatible. */
export const PASSING = [
  ...['index', 'ageMs', 'seconds', 'revision', 'clusterId', 'version', 'level', 'incarnation'],
  ...['clientAddress', 'peerAddress', 'dataDirectory', 'diskFreeBytes', 'diskTotalBytes', 'rssBytes'],
  ...['uptimeMs', 'silentMs', 'cpuSeconds', 'commandsPerSecond', 'groupsAsleep', 'copies', 'leads'],
  ...['message', 'next', 'waitsFor'],
];

/** Turns recorded output into a pattern, in which the fields listed in `passing` match any value of the same type. */
function patternOf(old: unknown, passing: readonly string[], name = ''): unknown {
  if (old === null) return null;
  // `railkv doctor` may have more checks than it had in the older version.
  if (Array.isArray(old) && name === 'checks')
    return expect.arrayContaining(old.map((each: object): unknown => expect.objectContaining(each)));
  if (Array.isArray(old)) return old.map((each: unknown) => patternOf(each, passing, name));
  if (typeof old === 'object')
    return Object.fromEntries(Object.entries(old).map(([key, each]) => [key, patternOf(each, passing, key)]));
  return passing.includes(name) ? expect.any(typeof old === 'number' ? Number : String) : old;
}

export function useRealClock(): void {
  vi.unstubAllGlobals();
  vi.unstubAllEnvs();
}

/** Sets the clock of this process, and of the processes that it starts from here on. Call `useRealClock` after the test. */
export function setClock(nowMs: number): void {
  useRealClock();
  const shiftMs = nowMs - Date.now();
  vi.stubGlobal('Date', shiftedDate(shiftMs));
  for (const [name, value] of Object.entries(shiftedEnvironment(shiftMs))) vi.stubEnv(name, value);
}

export async function start(...processes: ServerProcess[]): Promise<void> {
  for (const each of processes) each.start();
  for (const each of processes) await each.untilReady();
}

/** Leaves the record that a restore adds out of a scan, so that the scan can be compared with the one that was saved. */
const withoutRestoreRecord = (_: string, value: unknown): unknown =>
  Array.isArray(value)
    ? value.filter((row: { key?: string } | null) => row?.key?.startsWith(restoreKey('')) !== true)
    : value;

/** A cluster in a temporary directory. Both are removed when the test finishes. */
export class OlderFixture {
  private constructor(
    readonly directory: string,
    readonly cluster: NodeProcesses,
  ) {}

  /** @param names the entries of the commit's `files.tar.gz` to unpack for a cluster of one node */
  static unpack(commit: string, ...names: string[]): Promise<OlderFixture> {
    return OlderFixture.unpackFor(1, commit, names);
  }

  static async unpackFor(nodes: number, commit: string, names: readonly string[]): Promise<OlderFixture> {
    const directory = mkdtempSync(join(tmpdir(), 'railkv-older-'));
    const cluster = await NodeProcesses.create({
      directory,
      nodes,
      replicas: 1,
      ackQuorum: 1,
      made: () => {},
    });
    onTestFinished(async () => {
      await cluster.endAll('SIGKILL');
    });
    const fixture = new OlderFixture(directory, cluster);
    fixture.add(commit, ...names);
    return fixture;
  }

  /** Unpacks further entries of a commit's `files.tar.gz`. */
  add(commit: string, ...names: string[]): void {
    execFileSync('tar', ['-xzf', join(folderOf(commit), 'files.tar.gz'), '-C', this.directory, ...names]);
  }

  /** Starts the nodes, and resumes the sale of a restored cluster. */
  async serve(): Promise<void> {
    this.cluster.startAll();
    await this.cluster.ready();
    if (existsSync(join(this.directory, 'data/.restored')))
      await this.done('payments resume-sales --reason restored');
  }

  /**
   * A ready node may not have applied the end of its lines' logs yet, and a read at the level `session` does not wait for that. It may
   * also still be migrating the plain keys of 0.1 and 0.2, and refuses scans meanwhile.
   */
  async untilLogsAreApplied(): Promise<void> {
    const client = await connect({ seeds: this.cluster.seeds, caller: 'fixture', ...LONG_TIMEOUTS });
    try {
      for (const { line } of await client.tickets.lines())
        for await (const _ of client.tickets.runs(line, { read: 'linearizable' }));
      await until(
        () =>
          Array.fromAsync(client.kv.scan({ limit: 1 })).then(
            () => true,
            () => false,
          ),
        () => 'the plain keys are still being migrated',
      );
    } finally {
      await client.close();
    }
  }

  async restoreSnapshot(): Promise<void> {
    await this.done('snapshot verify ./snapshot');
    await this.done('snapshot restore ./snapshot --config cluster.yaml');
  }

  async stopAndAudit(): Promise<void> {
    expect(await this.cluster.end('n1', 'SIGTERM')).toBe(0);
    expect(await this.done('store audit ./data/n1')).toMatchObject({ problems: 0 });
  }

  async run(command: string): Promise<Step> {
    const options = { cwd: this.directory, env: { RAILKV_CLUSTER: this.cluster.seeds.join() } };
    const { code, out } = await railkvInProcess(
      [...command.split(' '), '-o', 'json'],
      options,
      LONG_TIMEOUTS,
    );
    return { command, code, json: out === '' ? undefined : JSON.parse(out, withoutRestoreRecord) };
  }

  async done(command: string): Promise<unknown> {
    const { code, json } = await this.run(command);
    expect(code, `${command}: ${JSON.stringify(json)}`).toBe(0);
    return json;
  }

  async replay(steps: readonly Step[], passing: readonly string[] = PASSING): Promise<void> {
    expect(steps).not.toEqual([]);
    for (const { command, code, json } of steps)
      expect
        .soft(await this.run(command.replace('doctor --again', 'doctor --recheck')), command)
        .toMatchObject({ code, json: patternOf(json, passing) });
  }
}
