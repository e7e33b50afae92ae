/** A cluster of real node processes, with its own directory and reserved ports. */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connectGrpc as connect } from '../../src/client/grpc/connect.js';
import type { ConnectOptions, RailkvClient, TlsOptions } from '../../src/client/index.js';
import { fail } from '../../src/env/invariant.js';
import { freePort } from '../../src/ops/local-cluster/ports.js';
import { certificatesFor, operatorTls } from './certificates.js';
import { projectRoot } from './project-root.js';
import { ServerProcess, START_MS_MAX, tailOf } from './server-process.js';

export interface ClusterOptions {
  readonly directory: string;
  /** By default 3. */
  readonly nodes?: number;
  /** By default 3, or fewer if there are fewer nodes. */
  readonly replicas?: number;
  /** By default 2, or 1 on a single node. */
  readonly ackQuorum?: number;
  /** The cluster uses TLS, with the certificates and the token key in the folder `certs`. */
  readonly secure?: boolean;
  /** More lines of cluster.yaml. */
  readonly yaml?: string;
  /** `limits.cache`, as in cluster.yaml. It must not be combined with a `limits` section in `yaml`. */
  readonly cache?: string | undefined;
  /** The dist/ directory of the build to run. Absent: the project's own. */
  readonly dist?: string | undefined;
  /** Additional environment variables for `railkv init` and for each node. Undefined removes a variable. */
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** The Node.js executable of the nodes and of their railway processes. Absent: that of this process. */
  readonly executable?: string | undefined;
  /** Node.js flags for the node processes, such as `--cpu-prof`. */
  readonly flags?: readonly string[];
  /** Returns the labels of the node with index `at`. Absent: each node has its own zone. */
  readonly labels?: (at: number) => NodeLabels;
  /** Returns the loopback address of the client listener of the node with index `at`. Absent: 127.0.0.1. */
  readonly clientHost?: (at: number) => string;
  /** The text that replaces `insecure: true` in cluster.yaml. */
  readonly security?: string;
  /** Creates the data directories that the cluster file names. It is awaited instead of `railkv init`. */
  readonly made?: (configPath: string) => unknown;
  /** Called after cluster.yaml has been written, and before any data directory is created. */
  readonly beforeInit?: (nodeDirectory: (node: string) => string) => void;
}

export interface NodeLabels {
  readonly zone: string;
  readonly host?: string;
}

export interface NodeAddresses {
  readonly id: string;
  readonly peer: string;
  readonly client: string;
  readonly http: string;
}

/** @returns that many different ports, which no other test is given */
export const freePorts = (count: number): Promise<number[]> =>
  Promise.all(Array.from({ length: count }, freePort));

/** The `railkv` program of a build, by default of the project's own. */
export const mainOf = (dist = join(projectRoot, 'dist')): string => join(dist, 'src/cli/main.js');

export class NodeProcesses {
  /** The latest process of each node. */
  readonly #started = new Map<string, ServerProcess>();
  /** The arguments for the first start of each joining node, which is a node that the cluster file does not list. */
  readonly #joining = new Map<string, readonly string[]>();
  readonly configPath: string;
  readonly #bin: string;
  /** Nodes that run the project's own build although `options.dist` names another. */
  readonly upgraded = new Set<string>();

  private constructor(
    readonly options: ClusterOptions,
    readonly nodes: NodeAddresses[],
  ) {
    this.configPath = join(options.directory, 'cluster.yaml');
    this.#bin = mainOf(options.dist);
  }

  /** Writes cluster.yaml and makes the nodes' directories; starts nothing. */
  static async create(given: ClusterOptions): Promise<NodeProcesses> {
    const { nodes: count = 3, replicas = Math.min(count, 3), ackQuorum = Math.min(count, 2) } = given;
    const certificates = given.secure
      ? certificatesFor(given.directory, count, () => '127.0.0.1')
      : undefined;
    const options = certificates
      ? {
          ...given,
          security: certificates.section,
          environment: { ...certificates.environment, ...given.environment },
        }
      : given;
    const ports = await freePorts(count * 3);
    const labels = options.labels ?? ((at) => ({ zone: 'abcdefg'[at % 7]! }));
    const nodes = Array.from({ length: count }, (_, i) => ({
      id: `n${i + 1}`,
      peer: `127.0.0.1:${ports[i * 3]}`,
      client: `${options.clientHost?.(i) ?? '127.0.0.1'}:${ports[i * 3 + 1]}`,
      http: `127.0.0.1:${ports[i * 3 + 2]}`,
    }));
    const lines = [
      'cluster:',
      '  name: test',
      `  replicas: ${replicas}`,
      `  ackQuorum: ${ackQuorum}`,
      options.security ?? 'insecure: true',
      `dataDirectory: ${join(options.directory, 'data')}`,
      'nodes:',
      ...nodes.map((node, i) => {
        const more = Object.entries(labels(i)).map(([name, value]) => `, ${name}: ${value}`);
        return `  - { id: ${node.id}, peer: '${node.peer}', client: '${node.client}', http: '${node.http}'${more.join('')} }`;
      }),
      ...(options.cache === undefined ? [] : [`limits: { cache: ${options.cache} }`]),
      options.yaml ?? '',
    ];
    mkdirSync(join(options.directory, 'logs'), { recursive: true });
    const cluster = new NodeProcesses(options, nodes);
    writeFileSync(cluster.configPath, lines.join('\n'));
    options.beforeInit?.((node) => cluster.dataDirectory(node));
    if (options.made === undefined) cluster.railkv('init');
    else await options.made(cluster.configPath);
    return cluster;
  }

  /** Creates the cluster, starts its nodes, and waits until they are ready. */
  static async start(options: ClusterOptions): Promise<NodeProcesses> {
    const cluster = await NodeProcesses.create(options);
    cluster.startAll();
    await cluster.ready().catch(async (error: unknown) => {
      await cluster.endAll('SIGKILL');
      throw error;
    });
    return cluster;
  }

  /** The operator's certificate, if the cluster is secure. */
  get tls(): TlsOptions | undefined {
    return this.options.secure ? operatorTls(this.options.directory) : undefined;
  }

  connect(caller: string, more: Partial<ConnectOptions> = {}): Promise<RailkvClient> {
    const { seeds, tls } = this;
    return connect({ seeds, caller, ...(tls && { tls }), ...more });
  }

  /** Runs the command line tool to its end. @throws when it exits non-zero. */
  railkv(...args: string[]): string {
    return execFileSync(process.execPath, [this.#bin, ...args], {
      cwd: this.options.directory,
      encoding: 'utf8',
      stdio: 'pipe', // stderr belongs in the thrown error, not in the test output
      env: { ...process.env, NO_COLOR: '1', ...this.options.environment },
    });
  }

  get running(): ReadonlyMap<string, ServerProcess> {
    return new Map([...this.#started].filter(([, server]) => server.isRunning));
  }

  get seeds(): string[] {
    return this.nodes.map((node) => node.client);
  }

  dataDirectory(node: string): string {
    return join(this.options.directory, 'data', node);
  }

  logPath(node: string): string {
    return join(this.options.directory, 'logs', `${node}.log`);
  }

  start(node: string): void {
    this.startWith(node, []);
  }

  /** Starts a node. `more` holds additional options for `railkv serve`. */
  startWith(node: string, more: readonly string[]): void {
    const args = [
      ...(this.options.flags ?? []),
      this.upgraded.has(node) ? mainOf() : this.#bin,
      'serve',
      ...this.serveOptions(node),
      ...more,
    ];
    const { http } = this.nodes.find(({ id }) => id === node)!;
    const isReady = async (): Promise<boolean> => (await fetch(`http://${http}/readyz`)).ok;
    const server = new ServerProcess(node, args, this.logPath(node), isReady, {
      command: this.options.executable,
      cwd: this.options.directory,
      environment: { UV_THREADPOOL_SIZE: '16', ...this.options.environment },
    });
    server.start();
    this.#started.set(node, server);
  }

  serveOptions(node: string): readonly string[] {
    const joining = this.#joining.get(node);
    if (joining === undefined) return ['--config', this.configPath, '--node', node];
    const data = ['--data', this.dataDirectory(node)];
    return existsSync(this.dataDirectory(node)) ? data : [...data, ...joining];
  }

  /** Starts an additional node on the loopback interface, which asks to join the cluster. */
  async join(id: string, { zone, host }: NodeLabels): Promise<void> {
    const addresses = (await freePorts(3)).map((port) => `127.0.0.1:${port}`);
    const [peer, client, http] = addresses as [string, string, string];
    const labels = host === undefined ? [`zone=${zone}`] : [`zone=${zone}`, `host=${host}`];
    this.#joining.set(id, [
      ...['--join', this.seeds.join(','), '--id', id],
      ...['--peer', peer, '--client', client, '--http', http],
      ...labels.flatMap((label) => ['--label', label]),
    ]);
    this.nodes.push({ id, peer, client, http });
    this.start(id);
  }

  startAll(): void {
    for (const node of this.nodes) this.start(node.id);
  }

  /** Waits until every named node answers on /readyz. */
  async ready(
    nodes: readonly string[] = this.nodes.map((node) => node.id),
    withinMs = START_MS_MAX,
  ): Promise<void> {
    const deadline = Date.now() + withinMs;
    for (const id of nodes)
      await (this.#started.get(id) ?? fail(`${id} was never started`)).untilReady(deadline - Date.now());
  }

  logTail(node: string, lines?: number): string {
    return tailOf(this.logPath(node), lines);
  }

  /** Sends a signal and waits until the node exits. Returns the exit code, or null if a signal ended it or it was not running. */
  async end(node: string, signal: NodeJS.Signals): Promise<number | null> {
    const server = this.running.get(node);
    await server?.end(signal);
    return (await server?.ended()) ?? null;
  }

  /** Waits until a node ends by itself. @returns its exit code. */
  async ended(node: string): Promise<number | null> {
    return (await this.#started.get(node)?.ended()) ?? null;
  }

  async endAll(signal: NodeJS.Signals): Promise<void> {
    await Promise.all([...this.running.keys()].map((node) => this.end(node, signal)));
  }
}
