/** A cluster with its services and a gateway, and a way to call it through each interface. */
import { execFile } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  Client,
  type ClientReadableStream,
  credentials,
  Metadata,
  type MethodDefinition,
} from '@grpc/grpc-js';
import { SMTPServer } from 'smtp-server';
import type { RailkvClient } from '../../src/client/index.js';
import { freePorts, mainOf } from '../../test/cluster/node-processes.js';
import { ServerProcess } from '../../test/cluster/server-process.js';
import { shiftedEnvironment } from '../../test/cluster/shifted-clock.js';
import { BenchCluster, UNLIMITED_QUERIES } from '../cluster/bench-cluster.js';
import { startGateway, startServices } from '../cluster/paid-cluster.js';
import { HttpClient } from '../web/http-client.js';

type Method<Request, Response> = Pick<
  MethodDefinition<Request, Response>,
  'path' | 'requestSerialize' | 'responseDeserialize'
>;

const UNLIMITED = 1_000_000;
export const DEFAULT_RULES = '{}\n';

export class Site {
  /** The shop with the HTTP API, the console and the staff site. They exist once the railway has been started. */
  shop!: HttpClient;
  console!: HttpClient;
  staff!: HttpClient;
  /** The number of e-mails that the services have sent. */
  mails = 0;
  readonly #mailServer = new SMTPServer({
    disabledCommands: ['STARTTLS', 'AUTH'],
    disableReverseLookup: true,
    onData: (message, _, done) =>
      void message.resume().once('end', () => {
        this.mails += 1;
        done();
      }),
  }).on('error', () => {});
  readonly #others: ServerProcess[] = [];
  readonly #grpc: readonly Client[];
  readonly #caller = new Metadata();
  /** The environment of commands, once the clock has been shifted. */
  #shifted: Record<string, string> = {};
  #shiftMs = 0;

  private constructor(
    readonly directory: string,
    private readonly dist: string,
    private readonly nodes: BenchCluster,
    readonly client: RailkvClient,
  ) {
    this.#grpc = nodes.processes.seeds.map(
      (seed) => new Client(seed, credentials.createInsecure(), { 'grpc.enable_http_proxy': 0 }),
    );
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

  /** The time of the nodes and of commands. */
  get nowMs(): number {
    return Date.now() + this.#shiftMs;
  }

  /** The file with the order rules, which the services reload. */
  get rules(): string {
    return join(this.directory, 'rules.yaml');
  }

  /** The file with the public key of barcodes. */
  get barcodeKeys(): string {
    return join(this.directory, 'barcode.pub');
  }

  /** Starts the services with trial fares for the feed's trains, and the gateway. */
  async startRailway(feed: string): Promise<void> {
    const { directory, dist, nodes } = this;
    const [{ publicKey, privateKey }, barcodeKeyFrom] = [
      generateKeyPairSync('ed25519'),
      join(directory, 'barcode.key'),
    ];
    writeFileSync(barcodeKeyFrom, privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
    writeFileSync(this.barcodeKeys, publicKey.export({ type: 'spki', format: 'pem' }));
    writeFileSync(this.rules, DEFAULT_RULES);
    const listener = this.#mailServer.listen(0, '127.0.0.1');
    await once(listener, 'listening');
    const { port } = listener.address() as AddressInfo;
    const mail = { server: `smtp://127.0.0.1:${port}`, from: 'tickets@railway.example' };
    const settings = { rules: this.rules, barcodeKeyFrom, mail };
    const { client, services } = await startServices(directory, dist, nodes, feed, settings);
    this.#others.push(...services);
    await client.close();
    const [console, staff] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
    const limits = { requestsPerAddress: UNLIMITED, changesPerBuyer: UNLIMITED, changesPerSeller: UNLIMITED };
    const { server, origin } = await startGateway(directory, dist, nodes, async () => true, {
      web: { plainKeys: true, limits },
      flags: ['--console', console!, '--staff', staff!, '--barcode-keys', this.barcodeKeys],
    });
    this.#others.push(server);
    this.shop = new HttpClient(origin);
    this.console = new HttpClient(`http://${console}`);
    this.staff = new HttpClient(`http://${staff}`);
  }

  /** Stops the services and the gateway, and restarts the nodes with a later clock, which commands then have too. */
  async shiftClock(shiftMs: number): Promise<void> {
    const { processes } = this.nodes;
    await this.#stopRailway();
    await processes.endAll('SIGTERM');
    this.#shifted = shiftedEnvironment(shiftMs);
    this.#shiftMs = shiftMs;
    Object.assign(processes.options.environment!, this.#shifted);
    processes.startAll();
    await processes.ready();
  }

  /**
   * Runs a command to its end.
   * @param line The first words, which contain no spaces.
   * @param more Further arguments, and options by name, whose values may contain spaces.
   */
  async cli(line: string, ...more: readonly (string | Readonly<Record<string, string>>)[]): Promise<string> {
    const words = more.flatMap((each) =>
      typeof each === 'string' ? each : Object.entries(each).map(([name, value]) => `--${name}=${value}`),
    );
    const options = { cwd: this.directory, maxBuffer: 2 ** 28, env: { ...process.env, ...this.#shifted } };
    return (await promisify(execFile)(process.execPath, [...this.#wordsOf(line), ...words], options)).stdout;
  }

  /** Starts a command that runs until it is stopped. */
  startCli(name: string, line: string): ServerProcess {
    const log = join(this.directory, 'logs', `${name}.log`);
    const command = new ServerProcess(name, this.#wordsOf(line), log, undefined, {
      cwd: this.directory,
      environment: this.#shifted,
    });
    command.start();
    return command;
  }

  #wordsOf(line: string): string[] {
    return [mainOf(this.dist), ...line.split(' ')];
  }

  /** Makes a typed call to the first node, as a program without the SDK does. */
  grpc<Request, Response>(method: Method<Request, Response>, request: NoInfer<Request>): Promise<Response> {
    const { path, requestSerialize, responseDeserialize } = method;
    return new Promise((resolve, reject) => {
      this.#grpc[0]!.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        this.#caller,
        (error, response) => (error ? reject(error) : resolve(response as Response)),
      );
    });
  }

  /** Opens a typed stream. Streams with different numbers are spread over the nodes, because each node limits its watches. */
  grpcStream<Request, Response>(
    method: Method<Request, Response>,
    request: NoInfer<Request>,
    n: number,
  ): ClientReadableStream<Response> {
    const { path, requestSerialize, responseDeserialize } = method;
    return this.#grpc[n % this.#grpc.length]!.makeServerStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      request,
      this.#caller,
    );
  }

  async stop(): Promise<void> {
    for (const each of [this.shop, this.console, this.staff, ...this.#grpc]) each?.close();
    await Promise.all([this.client.close(), this.#stopRailway()]);
    await this.nodes.stop();
  }

  async #stopRailway(): Promise<void> {
    await Promise.all(this.#others.splice(0).map((each) => each.end('SIGTERM')));
    this.#mailServer.close();
  }
}
