/** The node's handle on the worker thread that runs listener-program.ts. If that thread exits unexpectedly, the process exits. */
import { MessageChannel, Worker } from 'node:worker_threads';
import type { WorkScheduler } from '../../edge/admission/work-scheduler.js';
import { ListenError } from '../../edge/grpc/listener.js';
import type { Env, Timer } from '../../env/env.js';
import { nothingTaken, type Taken, takenInTurns } from '../relay/backpressure.js';
import { Mailbox, type Write } from '../relay/mailbox.js';
import { type RelayedMethod, serveRelayedCalls } from '../relay/relayed-calls.js';
import type { CredentialFiles } from './credential-files.js';
import type { FromListener, ListenerReport, ListenerSetup, ToListener } from './listener-messages.js';
import type { ListenerHost } from './scratch-listener.js';

export const LISTENER_PROGRAM = new URL('./listener-program.js', import.meta.url);

export interface ListenerThreadParts extends Omit<ListenerSetup, 'credentials' | 'taken' | 'scratch'> {
  readonly env: Env;
  readonly program: URL;
  readonly methods: ReadonlyMap<string, RelayedMethod>;
  readonly scheduler?: WorkScheduler;
  readonly load?: FromListener['load'];
  readonly credentials: CredentialFiles | undefined;
  readonly audit: FromListener['audit'];
}

/**
 * The size of the thread's young generation, half of V8's default. A smaller one is collected more often, and each collection
 * copies all calls in progress. At a quarter of the default, these collections took a fifth of the thread's time.
 */
const YOUNG_MB = 24;

/** The interval of the watchdog. A healthy listener posts a message at least every two seconds (relay/backpressure.ts). */
const WATCHDOG_MS = 1_000;
const SILENT_CHECKS_MAX = 20;

const NO_REPORT: ListenerReport = { stats: {}, calls: '', refusedCommands: 0 };

export class ListenerThread {
  /** Resolves once the thread has loaded its code and can listen without delay. */
  readonly loaded: Promise<void>;
  /** Runs the listener of a scratch node in the thread. */
  readonly host: ListenerHost;
  readonly #mailbox: Mailbox;
  readonly #write: Write<ToListener>;
  readonly #worker: Worker;
  /** The callers that wait for a report, in the order of their requests. */
  readonly #reports: ((report: ListenerReport) => void)[] = [];
  #isServing = false;
  #isCutOff = false;
  #isExiting = false;
  #watchTimer: Timer | undefined;

  constructor({
    env,
    program,
    methods,
    scheduler,
    load = () => {},
    credentials,
    audit,
    ...given
  }: ListenerThreadParts) {
    const { port1, port2: scratch } = new MessageChannel();
    this.host = (hosted) => port1.postMessage(hosted, [hosted.port]);
    const setup: ListenerSetup = {
      ...given,
      credentials: credentials && {
        tls: credentials.client.current,
        tokenKeys: credentials.tokenKeys(),
        withdrawals: credentials.withdrawals(),
      },
      taken: nothingTaken(),
      scratch,
    };
    const worker = new Worker(program, {
      workerData: setup,
      transferList: [scratch],
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MB },
    });
    worker.on('error', (error) => env.fatal('the client listener failed', error));
    worker.on('messageerror', (error) =>
      env.fatal('a message from the client listener could not be deserialised', error),
    );
    worker.once('exit', () => this.#isExiting || env.fatal('the client listener exited unexpectedly'));
    this.#worker = worker;
    this.#mailbox = new Mailbox(takenInTurns(worker, setup.taken));
    this.#write = this.#mailbox.writer<ToListener>();
    this.#mailbox.read<Pick<FromListener, 'audit' | 'load' | 'log' | 'reported'>>({
      load,
      audit,
      log: (level, fields, message) => env.log[level](fields, message),
      reported: (report) => this.#reports.shift()?.(report),
    });
    this.loaded = new Promise((loaded) => this.#mailbox.read<Pick<FromListener, 'loaded'>>({ loaded }));
    void this.loaded.then(() => this.#watch(env, setup.taken, 0));
    serveRelayedCalls(this.#mailbox, methods, env.log, scheduler);
    credentials?.client.onChange(() => this.#write('tls', credentials.client.current));
    credentials?.onTokenKeys(() => this.#write('tokenKeys', credentials.tokenKeys()));
    credentials?.onWithdrawals(() => this.#write('withdrawals', credentials.withdrawals()));
  }

  /**
   * Ends the process if the listener hangs, because the node would otherwise keep leading groups that no client can reach. It
   * counts checks instead of elapsed time, so that pausing the whole process does not trigger it.
   */
  #watch(env: Env, taken: Taken, silentChecks: number): void {
    if (silentChecks === SILENT_CHECKS_MAX) env.fatal('the client listener hangs');
    if (this.#isExiting) return;
    const before = Atomics.load(taken, 0);
    this.#watchTimer = env.clock.after(WATCHDOG_MS, () =>
      this.#watch(env, taken, Atomics.load(taken, 0) === before ? silentChecks + 1 : 0),
    );
  }

  /**
   * @returns The bound address.
   * @throws ListenError
   */
  listen(address: string): Promise<string> {
    this.#write('listen', address);
    return new Promise((listening, reject) =>
      this.#mailbox.read<Pick<FromListener, 'listening' | 'cannotListen'>>({
        listening,
        cannotListen: (code, message) => reject(new ListenError(code, message, undefined)),
      }),
    );
  }

  /** Reports the peers' time, by which the listener also checks credentials, and whether the sales mode may be `paid`. */
  setCluster(peersWallMs: number, isPaid: boolean): void {
    this.#write('cluster', peersWallMs, isPaid);
  }

  /** Sets the status that grpc.health.v1 reports for the node and each of its services. */
  setServing(isServing: boolean, isCutOff: boolean): void {
    if (isServing !== this.#isServing || isCutOff !== this.#isCutOff)
      this.#write('serving', isServing, isCutOff);
    this.#isServing = isServing;
    this.#isCutOff = isCutOff;
  }

  report(): Promise<ListenerReport> {
    if (this.#isExiting) return Promise.resolve(NO_REPORT);
    this.#write('report');
    return new Promise((resolve) => this.#reports.push(resolve));
  }

  /** Rejects new calls, waits up to `limits.drain` for the calls in progress, and then closes the connections. */
  drain(): Promise<void> {
    this.#write('drain');
    return new Promise((drained) => this.#mailbox.read<Pick<FromListener, 'drained'>>({ drained }));
  }

  /** Ends the thread. Call it only after the node has ended all calls, because their audit lines pass through this thread. */
  async exit(): Promise<void> {
    this.#isExiting = true;
    this.#watchTimer?.cancel();
    this.#write('finish');
    await new Promise<void>((finished) => this.#mailbox.read<Pick<FromListener, 'finished'>>({ finished }));
    await this.#worker.terminate();
  }
}
