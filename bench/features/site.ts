/** A cluster with its services and a gateway, and a way to call it through each interface. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Client, credentials, Metadata, type MethodDefinition } from '@grpc/grpc-js';
import type { RailkvClient } from '../../src/client/index.js';
import { freePorts, mainOf } from '../../test/cluster/node-processes.js';
import type { ServerProcess } from '../../test/cluster/server-process.js';
import { BenchCluster, UNLIMITED_QUERIES } from '../cluster/bench-cluster.js';
import { startGateway, startServices } from '../cluster/paid-cluster.js';
import { HttpClient } from '../web/http-client.js';

type Method<Request, Response> = Pick<
  MethodDefinition<Request, Response>,
  'path' | 'requestSerialize' | 'responseDeserialize'
>;

const UNLIMITED = 1_000_000;

export class Site {
  /** The shop with the HTTP API, the console and the staff site. They exist once the railway has been started. */
  shop!: HttpClient;
  console!: HttpClient;
  staff!: HttpClient;
  readonly #others: ServerProcess[] = [];
  readonly #grpc: Client;
  readonly #caller = new Metadata();

  private constructor(
    readonly directory: string,
    private readonly dist: string,
    private readonly nodes: BenchCluster,
    readonly client: RailkvClient,
  ) {
    this.#grpc = new Client(nodes.processes.seeds[0]!, credentials.createInsecure(), {
      'grpc.enable_http_proxy': 0,
    });
    this.#caller.set('x-railkv-caller', 'bench');
  }

  static async start(directory: string, dist: string): Promise<Site> {
    const nodes = await BenchCluster.start(directory, dist, 0, 2, {
      yaml: UNLIMITED_QUERIES,
      environment: { RAILKV_WARM_UP: 'off' },
    });
    return new Site(directory, dist, nodes, await nodes.connect());
  }

  get pids(): number[] {
    return [...this.nodes.pids, ...this.#others.map(({ pid }) => pid)];
  }

  /** Starts the services with trial fares for the feed's trains, and the gateway. */
  async startRailway(feed: string): Promise<void> {
    const { directory, dist, nodes } = this;
    const { client, services } = await startServices(directory, dist, nodes, feed);
    this.#others.push(...services);
    await client.close();
    const [console, staff] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
    const limits = { requestsPerAddress: UNLIMITED, changesPerBuyer: UNLIMITED, changesPerSeller: UNLIMITED };
    const { server, origin } = await startGateway(directory, dist, nodes, async () => true, {
      web: { plainKeys: true, limits },
      flags: ['--console', console!, '--staff', staff!],
    });
    this.#others.push(server);
    this.shop = new HttpClient(origin);
    this.console = new HttpClient(`http://${console}`);
    this.staff = new HttpClient(`http://${staff}`);
  }

  /** Runs the command line, whose words contain no spaces. */
  async cli(line: string): Promise<string> {
    const options = { cwd: this.directory, maxBuffer: 2 ** 28 };
    return (await promisify(execFile)(process.execPath, [mainOf(this.dist), ...line.split(' ')], options))
      .stdout;
  }

  /** Makes a typed call to the first node, as a program without the SDK does. */
  grpc<Request, Response>(method: Method<Request, Response>, request: NoInfer<Request>): Promise<Response> {
    const { path, requestSerialize, responseDeserialize } = method;
    return new Promise((resolve, reject) => {
      this.#grpc.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        this.#caller,
        (error, response) => (error ? reject(error) : resolve(response as Response)),
      );
    });
  }

  async stop(): Promise<void> {
    for (const each of [this.shop, this.console, this.staff, this.#grpc]) each?.close();
    await Promise.all([this.client.close(), ...this.#others.map((each) => each.end('SIGTERM'))]);
    await this.nodes.stop();
  }
}
