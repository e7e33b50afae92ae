/**
 * The sequence of `railkv start`: check the directories and ports, initialise a new cluster, start the nodes, wait until they are
 * ready, publish the sample timetable or the user's feed, show the start screen, and run until stopped. Processes, the network and the clock are
 * injected through `StartMachine`.
 */
import type { RailkvClient } from '../../../client/index.js';
import type { StopSignals } from '../../../env/stop-signals.js';
import type { Problem } from '../../../health/problem.js';
import { problemsAtStart } from '../../../health/problems.js';
import { watchServices } from '../../../health/processes/watch.js';
import { viewSales } from '../../../health/sales/sales.js';
import { newInFile, othersOf } from '../../../ops/launch/node/file-node.js';
import type { ClusterFile } from '../../../ops/local-cluster/cluster-file.js';
import {
  markSamplePending,
  pendingSample,
  unmarkSamplePending,
} from '../../../ops/local-cluster/data-directory.js';
import { unfinishedIn } from '../../../ops/local-cluster/init-marker.js';
import { lastLogLine } from '../../../ops/local-cluster/last-log-line.js';
import { holdsAnything, inspectDirectories } from '../../../ops/local-cluster/node-directories.js';
import { describeExit, type Spawner } from '../../../ops/local-cluster/node-process.js';
import { type Address, addressesOf } from '../../../ops/local-cluster/ports.js';
import { type Readiness, waitUntilReady } from '../../../ops/local-cluster/readiness.js';
import type { SidecarRunner } from '../../../ops/local-cluster/sidecars.js';
import { type Death, Supervisor } from '../../../ops/local-cluster/supervisor.js';
import { unlistedNodes } from '../../../ops/local-cluster/unlisted-nodes.js';
import type { WebSidecar } from '../../../ops/local-cluster/web-sidecar.js';
import { EXIT, type ExitCode } from '../../../proto/exit-codes.js';
import { addDays } from '../../../rules/dates.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { shellWord } from '../../../text/shell-word.js';
import type { Colours } from '../../output/colour.js';
import { errorReportOf, renderError } from '../../output/errors.js';
import type { Terminal } from '../../terminal.js';
import type { RollingWindow } from './rolling-window.js';
import { renderProblem, renderResolved, renderScreen } from './screen.js';
import type { StartTimetable } from './start-timetable.js';
import { suggestCommands } from './suggestions.js';

export interface StartOptions {
  readonly file: ClusterFile;
  readonly restart: boolean;
  /** Whether a first start publishes the sample timetable. It never does if `timetable` has a feed. */
  readonly sample: boolean;
  readonly timetable?: Pick<StartTimetable, 'feed' | 'remember'> & Partial<Pick<StartTimetable, 'fareNotes'>>;
  readonly readyTimeoutMs: number;
}

export interface StartMachine {
  readonly terminal: Terminal;
  readonly colours: Colours;
  readonly version: string;
  readonly today: string;
  /** How the user invokes the CLI on this machine, such as `npx railkv`. */
  readonly command: string;
  /** Shell commands, such as exports, that the user has to run before the suggested commands work. */
  readonly prelude: readonly string[];
  readonly spawn: Spawner;
  readonly checkPorts: (addresses: readonly Address[]) => Promise<void>;
  readonly createNodes: (file: ClusterFile, beforeLast: () => void) => Promise<string>;
  readonly connect: (seeds: readonly string[]) => Promise<RailkvClient>;
  /** @returns a one-line summary of the result */
  readonly publishSample: (client: RailkvClient, firstDate: string) => Promise<string>;
  readonly window: Pick<RollingWindow, 'adopt' | 'catchUp' | 'keep'>;
  readonly nowMs: () => number;
  readonly wait: (ms: number) => Promise<void>;
  readonly signals: Omit<StopSignals, 'release'>;
  /** Runs the order, payment and notification services and the sandbox bank beside the nodes. If absent, only the nodes run. */
  readonly sidecars?: SidecarRunner | undefined;
  /** Runs the web gateway. */
  readonly web?: Pick<WebSidecar, 'start' | 'stop'> | undefined;
}

const STOP_TIMEOUT_MS = 30_000;

/** Runs the cluster until a stop signal arrives. @throws CommandFailed if it did not start. All nodes are then stopped. */
export async function startCluster(options: StartOptions, machine: StartMachine): Promise<ExitCode> {
  return await new Start(options, machine).run();
}

class Start {
  readonly #options: StartOptions;
  readonly #machine: StartMachine;
  readonly #supervisor: Supervisor;
  readonly #deaths: Death[] = [];
  /** Nodes that were added to the cluster file after the cluster was created, and so have to join it. */
  readonly #new: readonly string[];
  #isFirst = false;

  constructor(options: StartOptions, machine: StartMachine) {
    this.#options = options;
    this.#machine = machine;
    const { config, places, path } = options.file;
    this.#new = newInFile(options.file);
    const joins = (id: string): { join?: string } =>
      this.#new.includes(id) ? { join: othersOf(config, id) } : {};
    this.#supervisor = new Supervisor({
      nodes: config.nodes.map(({ id }) => ({ id, config: path, log: places.logOf(id), ...joins(id) })),
      spawn: machine.spawn,
      restart: options.restart,
      wait: machine.wait,
      onDeath: (death) => this.#died(death),
      onRestart: (id, pid) => this.#print(`${id} was restarted, as process ${pid ?? '?'}\n`),
    });
  }

  async run(): Promise<ExitCode> {
    const startedMs = this.#machine.nowMs();
    await this.#prepare();
    this.#options.timetable?.remember();
    this.#supervisor.start();
    try {
      const readiness = await this.#waitUntilReady();
      if (readiness.kind === 'not-ready') {
        if (this.#machine.signals.isAsked()) return await this.#stop();
        throw this.#notReady(readiness.missing);
      }
      const shown = await this.#present(readiness, startedMs);
      const { window, sidecars, signals } = this.#machine;
      await Promise.all([
        window.keep(readiness.view.cluster.clusterId, () => this.#connect(), signals.asked),
        sidecars && this.#watch(shown),
      ]);
    } catch (error) {
      await this.#stopSidecars();
      await this.#supervisor.stop(STOP_TIMEOUT_MS);
      throw error;
    }
    await this.#machine.signals.asked;
    return await this.#stop();
  }

  /** Fails if some node directories are missing or a port is taken. Creates the directories if the cluster is entirely new. */
  async #prepare(): Promise<void> {
    const { file, timetable } = this.#options;
    const sample = this.#options.sample && timetable?.feed === undefined;
    const { config, places } = file;
    const halfMade = [...(await unfinishedIn(places.data)).keys()].map((id) => places.directoryOf(id));
    const found = inspectDirectories(
      config.nodes
        .filter(({ id }) => !this.#new.includes(id))
        .map(({ id }) => ({ id, directory: places.directoryOf(id) })),
      (directory) => !halfMade.includes(directory) && holdsAnything(directory),
    );
    await this.#machine.checkPorts(config.nodes.flatMap((node) => addressesOf(node)));
    for (const id of this.#new)
      this.#print(
        `${id} is new in ${config.file}: it joins the cluster, as railkv serve --config ${shellWord(config.file)} --node ${id} --join ${othersOf(config, id)} does\n`,
      );
    this.#isFirst = found === 'new';
    if (!this.#isFirst) {
      const advice = this.#unlistedAdvice();
      if (advice !== '') this.#print(`${advice}\n`);
      return;
    }
    this.#print(
      `initialising cluster ${config.cluster.name}: ${config.nodes.map(({ id }) => id).join(', ')}\n`,
    );
    await this.#machine.createNodes(file, () => {
      if (sample) markSamplePending(places.data, addDays(this.#machine.today, 1));
    });
  }

  /** Names the members that this command does not start. Returns '' if there are none. */
  #unlistedAdvice(): string {
    const { config, places } = this.#options.file;
    const ids = unlistedNodes(places, config.nodes).map(({ id }) => id);
    if (ids.length === 0) return '';
    return `the cluster also has ${ids.join(', ')}, which ${config.file} does not list: unless it is running, start each joined node in its own terminal with railkv serve --data DIR`;
  }

  #connect(): Promise<RailkvClient> {
    const { config, places } = this.#options.file;
    const members = [...config.nodes, ...unlistedNodes(places, config.nodes)];
    return this.#machine.connect(members.map(({ client }) => client));
  }

  #waitUntilReady(): Promise<Readiness> {
    const { readyTimeoutMs: timeoutMs } = this.#options;
    const { nowMs, wait, signals } = this.#machine;
    let lastReported = '';
    return waitUntilReady({
      connect: () => this.#connect(),
      running: () => new Set(this.#supervisor.running().map(({ id }) => id)),
      onWaiting: (what) => {
        const reportIntervalMs = 5_000;
        if (what === lastReported || nowMs() - this.#quietSinceMs < reportIntervalMs) return;
        lastReported = what;
        this.#quietSinceMs = nowMs();
        this.#print(`${what}\n`);
      },
      nowMs,
      wait,
      timeoutMs,
      abortReason: () => {
        if (signals.isAsked()) return 'it was stopped';
        return this.#reasonToGiveUp();
      },
    });
  }

  #quietSinceMs = 0;

  /**
   * Returns why the cluster cannot become ready, if that is certain. A first start fails if any node has exited permanently. A later
   * start fails only if no node is left running.
   */
  #reasonToGiveUp(): string | undefined {
    const dead = this.#deaths.filter((death) => !death.willRestart).map((death) => death.node.id);
    if (dead.length === 0) return undefined;
    if (this.#isFirst) return `${dead.join(', ')} exited on the first start`;
    return this.#supervisor.running().length === 0 ? 'all nodes have exited' : undefined;
  }

  #notReady(missing: string): CommandFailed {
    const [death] = this.#deaths;
    const log = death === undefined ? this.#options.file.places.logs : death.node.log;
    const advice = this.#unlistedAdvice();
    return new CommandFailed('NOT_READY', `the cluster did not come up: ${missing}`, {
      exitCode: EXIT.unavailable,
      next:
        advice === ''
          ? `read ${log}; all nodes are stopped again, and their data is kept`
          : `${advice}; then repeat this command, which has stopped its nodes and kept their data; if it fails again, read ${log}`,
    });
  }

  /** Shows the start screen, and returns the problems on it. */
  async #present(
    readiness: Extract<Readiness, { kind: 'ready' }>,
    startedMs: number,
  ): Promise<readonly Problem[]> {
    const { client } = readiness;
    const { terminal, colours, version, today, command, prelude, nowMs } = this.#machine;
    const { config, places } = this.#options.file;
    try {
      const { view, published } = await this.#withTimetable(readiness);
      const lines = await client.tickets.lines();
      const [services, web] = await Promise.all([
        this.#machine.sidecars?.start(client, this.#isFirst),
        this.#machine.web?.start(),
      ]);
      const cluster = await client.cluster.describe().catch(() => view.cluster); // The services have connected meanwhile.
      const problems = problemsAtStart(await viewSales(client, { ...view, cluster }, {}), services?.problem);
      terminal.out(
        renderScreen(
          {
            version,
            view,
            problems,
            nodes: config.nodes,
            pids: new Map(this.#supervisor.running().map(({ id, pid }) => [id, pid])),
            lines: lines.map(({ line }) => line),
            data: places.data,
            logs: places.logs,
            published,
            services: [...(services?.lines ?? []), ...(this.#options.timetable?.fareNotes ?? [])],
            web,
            tryNext: [
              ...prelude,
              ...(await suggestCommands(
                client,
                lines,
                [addDays(today, 1), addDays(today, 2), addDays(today, 7)],
                command,
                this.#options.timetable?.feed?.example,
              )),
            ],
            elapsedMs: nowMs() - startedMs,
          },
          colours,
        ),
      );
      return problems;
    } finally {
      await client.close();
    }
  }

  /** Prints each problem of the services when it begins and when it ends, until a stop signal arrives. */
  async #watch(shown: readonly Problem[]): Promise<void> {
    const { colours, wait, signals } = this.#machine;
    await watchServices({
      connect: () => this.#connect(),
      shown,
      began: (problem) => this.#print(renderProblem(problem, colours)),
      ended: (problem) => this.#print(renderResolved(problem, colours)),
      wait,
      stopped: signals.asked,
    });
  }

  /** Publishes the timetable, if there is one to publish, then waits for the new groups to elect leaders. */
  async #withTimetable(
    ready: Extract<Readiness, { kind: 'ready' }>,
  ): Promise<{ view: typeof ready.view; published: string | undefined }> {
    let published: string | undefined;
    try {
      published = await this.#publish(ready.client, ready.view.cluster.clusterId);
    } catch (error) {
      this.#warn(renderError(errorReportOf(error, true), this.#machine.colours));
    }
    if (published === undefined) return { view: ready.view, published };
    const again = await this.#waitUntilReady();
    if (again.kind === 'not-ready') return { view: ready.view, published };
    await again.client.close();
    return { view: again.view, published };
  }

  /**
   * Publishes the first of these that applies:
   * - the feed that the user named;
   * - the sample timetable, if the first start did not finish publishing it;
   * - the next dates of the feed or sample that an earlier start published.
   * @returns a summary
   */
  async #publish(client: RailkvClient, clusterId: string): Promise<string | undefined> {
    const { file, timetable } = this.#options;
    const { window } = this.#machine;
    if (timetable?.feed !== undefined) {
      const lines = await timetable.feed.publish(client);
      window.adopt(clusterId, timetable.feed.window);
      unmarkSamplePending(file.places.data);
      return lines.join('\n  ');
    }
    const pending = pendingSample(file.places.data);
    if (pending === undefined) return await window.catchUp(clusterId, client);
    window.adopt(clusterId, 'sample');
    const tomorrow = addDays(this.#machine.today, 1);
    const firstDate = pending > tomorrow ? pending : tomorrow;
    const published = await this.#machine.publishSample(client, firstDate);
    unmarkSamplePending(file.places.data);
    return published;
  }

  #died(death: Death): void {
    this.#deaths.push(death);
    const { node, exit, willRestart } = death;
    const { colours } = this.#machine;
    const last = lastLogLine(node.log);
    this.#warn(
      [
        `${colours.red(`${node.id} ${describeExit(exit)}`)}; the other nodes keep running\n`,
        last === undefined ? '' : `  its last log line: ${last}\n`,
        `  its log: ${node.log}\n`,
        willRestart ? '' : `  ${colours.cyan('next:')} ${this.#afterDeath(death)}\n`,
      ].join(''),
    );
  }

  #afterDeath({ node, exit }: Death): string {
    const { config } = this.#options.file;
    if (exit.code === EXIT.removed && config.nodes.length === 1)
      return `it was permanently removed from the cluster, so ${config.file} has no node left to start; other commands still find the cluster through that file`;
    return exit.code === EXIT.removed
      ? `it was permanently removed from the cluster: remove ${node.id} from ${config.file} too, and delete its directory`
      : `start it again by hand: ${this.#machine.command} serve --config ${shellWord(config.file)} --node ${node.id}${node.join === undefined ? '' : ` --join ${node.join}`}`;
  }

  async #stop(): Promise<ExitCode> {
    this.#print('stopping all nodes\n');
    void this.#machine.signals.insisted.then(() => this.#supervisor.kill());
    await this.#stopSidecars();
    const outcome = await this.#supervisor.stop(STOP_TIMEOUT_MS);
    this.#print(
      outcome === 'stopped'
        ? 'stopped\n'
        : 'stopped; some nodes had to be killed, which loses nothing acknowledged\n',
    );
    return EXIT.ok;
  }

  /** Stops the gateway first, because its requests in progress need the services. */
  async #stopSidecars(): Promise<void> {
    await this.#machine.web?.stop();
    await this.#machine.sidecars?.stop();
  }

  #print(text: string): void {
    this.#machine.terminal.out(text);
  }

  #warn(text: string): void {
    this.#machine.terminal.err(text);
  }
}
