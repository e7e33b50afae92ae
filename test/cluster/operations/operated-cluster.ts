/**
 * A cluster as an administrator sees it: real processes with host and zone labels, one day of a timetable on sale, the railkv
 * command, and the placement that routes and nodes report.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type RailkvClient, type Route } from '../../../src/client/index.js';
import { railkv, type Said } from '../faults/command-line.js';
import { NodeProcesses } from '../node-processes.js';
import { projectRoot } from '../project-root.js';
import { type Access, chooseRuns, type Offer, type SaleRun } from './sale-runs.js';

export interface TimetableOptions {
  /** Path of a GTFS feed; absent: the project's sample. */
  readonly feed?: string;
  /** Service date of the feed that is imported; needed with `feed`. */
  readonly date?: string;
  /** Only these lines; absent: all. */
  readonly lines?: readonly string[];
}

export interface OperatedOptions extends TimetableOptions {
  readonly directory: string;
  readonly nodes: number;
  readonly replicas: number;
  readonly ackQuorum: number;
  readonly zones: number;
  /** Additional settings for the `limits:` section of the cluster file. */
  readonly limits?: string;
}

/** The number of replicas and leaders that moved between two views (`Layout`) of the cluster. */
export interface Moves {
  readonly copies: number;
  readonly leaders: number;
}

export interface Layout {
  /** The nodes that host a replica, by group id. It covers the groups that hold railway lines or plain keys. */
  readonly carriers: ReadonlyMap<number, readonly string[]>;
  readonly leaders: ReadonlyMap<number, string>;
  /** The placement driver's group 0. Its replicas and its leader count towards the balance like those of any other group. */
  readonly placement: { readonly carriers: readonly string[]; readonly leader: string | undefined };
}

const nodesOf = ({ replicas }: Route): string[] => replicas.map(({ nodeId }) => nodeId).sort();

const DAY_MS = 86_400_000;
/** A busy machine takes a minute to start five processes. */
const READY_MS = 300_000;
/** The service date that is put on sale, two weeks from today. */
const SALE_DATE = new Date(Math.floor(Date.now() / DAY_MS) * DAY_MS + 14 * DAY_MS).toISOString().slice(0, 10);

export class OperatedCluster {
  offer: Offer = { runs: [], lines: [] };

  private constructor(
    readonly processes: NodeProcesses,
    readonly client: RailkvClient,
    readonly access: Access,
    /** The environment variables that give the railkv command access to the cluster. */
    readonly environment: Readonly<Record<string, string>>,
  ) {}

  static async start(options: OperatedOptions): Promise<OperatedCluster> {
    const { directory } = options;
    const processes = await NodeProcesses.create({
      directory,
      nodes: options.nodes,
      replicas: options.replicas,
      ackQuorum: options.ackQuorum,
      labels: (at) => ({ zone: 'abcdefg'[at % options.zones]!, host: `h${at + 1}` }),
      ...(options.limits === undefined ? {} : { yaml: `limits:\n${options.limits}` }),
    });
    processes.startAll();
    try {
      await processes.ready(undefined, READY_MS);
    } catch (error) {
      await processes.endAll('SIGKILL'); // otherwise this process could not exit
      throw error;
    }
    const { seeds } = processes;
    const client = await connect({ seeds, caller: 'operations' });
    return new OperatedCluster(processes, client, { seeds }, environmentOf(seeds));
  }

  /** Imports the timetable, and returns the end of the import's output. */
  async importTimetable({ feed, date, lines = [] }: TimetableOptions): Promise<string> {
    const dates =
      feed === undefined ? ['--from', SALE_DATE] : ['--from', date ?? SALE_DATE, '--as', SALE_DATE];
    const path = feed ?? join(projectRoot, 'examples/sample-feed');
    const only = lines.length === 0 ? [] : ['--line', ...lines];
    const said = await this.railkv('timetable', 'import', path, ...dates, ...only);
    if (said.code !== 0) throw new Error(`the import ended with ${said.code}: ${said.err}`);
    this.offer = await chooseRuns(this.client, SALE_DATE);
    return said.out.trim().split('\n').at(-1) ?? '';
  }

  get runs(): readonly SaleRun[] {
    return this.offer.runs;
  }

  /** The railkv command as an operator runs it. */
  railkv(...args: string[]): Promise<Said> {
    return railkv(args, { cwd: this.processes.options.directory, env: this.environment }).ended;
  }

  get nodes(): readonly string[] {
    return this.processes.nodes.map(({ id }) => id);
  }

  /** Returns the routes of all groups except the placement driver's own. */
  async routes(): Promise<readonly Route[]> {
    return (await this.#allRoutes()).filter(({ group }) => group !== 0);
  }

  #allRoutes(): Promise<readonly Route[]> {
    return this.client.cluster.routes(undefined, { timeoutMs: 20_000 });
  }

  /**
   * Returns a node's client address.
   * @throws If there is no such node.
   */
  addressOf(node: string): string {
    const found = this.processes.nodes.find(({ id }) => id === node);
    if (found === undefined) throw new Error(`there is no node ${node}`);
    return found.client;
  }

  /**
   * Returns the current placement of replicas and leaders.
   * @param asked The nodes that are asked which groups they lead. Absent: all running nodes.
   */
  async layout(asked: Iterable<string> = this.processes.running.keys()): Promise<Layout> {
    const routes = await this.#allRoutes();
    const leaders = new Map<number, string>();
    await Promise.all(
      [...asked].map(async (node) => {
        const status = await this.client.cluster
          .nodeStatus(node, { groups: true, timeoutMs: 5_000 })
          .catch(() => undefined);
        for (const { group, role } of status?.groups ?? []) if (role === 'leader') leaders.set(group, node);
      }),
    );
    const carriers = new Map(routes.map((route) => [route.group, nodesOf(route)]));
    const placement = { carriers: carriers.get(0) ?? [], leader: leaders.get(0) };
    carriers.delete(0);
    leaders.delete(0);
    return { carriers, leaders, placement };
  }

  /**
   * Returns the group that holds a railway line. If the line is split, this is the group of its first range.
   * @throws If no group holds the line.
   */
  async groupOf(line: string): Promise<Route> {
    const [route] = await this.client.cluster.routes({ lines: [line] });
    if (route === undefined) throw new Error(`no group holds ${line}`);
    return route;
  }

  /** Node that leads a group now. */
  async leaderOf(group: number): Promise<string> {
    return await this.until(`group ${group} has a leader`, async () =>
      (await this.layout()).leaders.get(group),
    );
  }

  /**
   * Polls `ask` until it returns a value other than undefined.
   * @throws After `withinMs`.
   */
  async until<T>(what: string, ask: () => Promise<T | undefined>, withinMs = 60_000): Promise<T> {
    const deadline = Date.now() + withinMs;
    for (;;) {
      const answer = await ask().catch(() => undefined);
      if (answer !== undefined) return answer;
      if (Date.now() > deadline) throw new Error(`not within ${withinMs / 1_000} s: ${what}`);
      await sleep(250);
    }
  }

  /** Returns the times, in Unix ms, at which any node logged that a peer was unresponsive. */
  silences(): readonly number[] {
    return this.nodes.flatMap((node) =>
      readFileSync(this.processes.logPath(node), 'utf8')
        .split('\n')
        .filter((line) => line.includes('"peer is silent"'))
        .map((line) => Date.parse((JSON.parse(line) as { readonly time: string }).time)),
    );
  }

  async stop(): Promise<void> {
    await this.client.close();
    await this.processes.endAll('SIGTERM');
  }
}

function environmentOf(seeds: readonly string[]): Readonly<Record<string, string>> {
  return {
    RAILKV_CLUSTER: seeds.join(','),
    RAILKV_CALLER: 'operator',
  };
}

export function movesBetween(before: Layout, after: Layout): Moves {
  let copies = 0;
  let leaders = 0;
  for (const [group, nodes] of after.carriers) {
    const had = before.carriers.get(group);
    if (had === undefined) continue;
    copies += nodes.filter((node) => !had.includes(node)).length;
    const [led, leads] = [before.leaders.get(group), after.leaders.get(group)];
    if (led !== undefined && leads !== undefined && led !== leads) leaders += 1;
  }
  return { copies, leaders };
}

/** Formats the number of replicas and leaders on each node. */
export function spreadOf(layout: Layout, nodes: readonly string[]): string {
  return nodes.map((node) => `${node} ${copiesOn(layout, node)}/${leadsOf(layout, node)}`).join('  ');
}

export function copiesOn({ carriers, placement }: Layout, node: string): number {
  return [...carriers.values(), placement.carriers].filter((each) => each.includes(node)).length;
}

export function leadsOf({ leaders, placement }: Layout, node: string): number {
  return [...leaders.values(), placement.leader].filter((leader) => leader === node).length;
}
