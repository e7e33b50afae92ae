/** The client listener as its node sees it: a thread that runs listener-program.ts. What ends that thread unasked ends the process. */
import { Worker } from 'node:worker_threads';
import { ListenError } from '../../edge/grpc/listener.js';
import type { Audit } from '../../edge/identity/audit.js';
import type { Env, Timer } from '../../env/env.js';
import { nothingTaken, type Taken, takenInTurns } from '../relay/backpressure.js';
import { Mailbox, type Write } from '../relay/mailbox.js';
import { type RelayedMethod, serveRelayedCalls } from '../relay/relayed-calls.js';
import type { CredentialFiles } from './credential-files.js';
import type { FromListener, ListenerReport, ListenerSetup, ToListener } from './listener-letters.js';

export const LISTENER_PROGRAM = new URL('./listener-program.js', import.meta.url);

export interface ListenerThreadParts extends Omit<ListenerSetup, 'credentials' | 'taken'> {
  readonly env: Env;
  readonly program: URL;
  readonly methods: ReadonlyMap<string, RelayedMethod>;
  readonly credentials: CredentialFiles | undefined;
  readonly audit: Audit;
}

/** Half of V8's default. Each collection copies the calls under way: with a quarter that is a fifth of the thread's time. */
const YOUNG_MB = 24;

/** It posts something every two seconds at least (relay/backpressure.ts). */
const LOOK_MS = 1_000;
const SILENT_LOOKS_MAX = 20;

const NO_REPORT: ListenerReport = { figures: {}, calls: '', refusedCommands: 0 };

export class ListenerThread {
  /** Resolves once it could listen at once. */
  readonly loaded: Promise<void>;
  readonly #mailbox: Mailbox;
  readonly #write: Write<ToListener>;
  readonly #worker: Worker;
  /** Who waits for one, in the order of asking. */
  readonly #reports: ((report: ListenerReport) => void)[] = [];
  #isServing = false;
  #isExiting = false;
  #watchTimer: Timer | undefined;

  constructor({ env, program, methods, credentials, audit, ...given }: ListenerThreadParts) {
    const setup: ListenerSetup = {
      ...given,
      credentials: credentials && { tls: credentials.client.current, tokenKeys: credentials.tokenKeys() },
      taken: nothingTaken(),
    };
    const worker = new Worker(program, {
      workerData: setup,
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MB },
    });
    worker.on('error', (error) => env.fatal('the client listener failed', error));
    worker.on('messageerror', (error) => env.fatal('the client listener is not understood', error));
    worker.once('exit', () => this.#isExiting || env.fatal('the client listener has ended'));
    this.#worker = worker;
    this.#mailbox = new Mailbox(takenInTurns(worker, setup.taken));
    this.#write = this.#mailbox.writer<ToListener>();
    this.#mailbox.read<Pick<FromListener, 'audit' | 'log' | 'reported'>>({
      audit,
      log: (level, fields, message) => env.log[level](fields, message),
      reported: (report) => this.#reports.shift()?.(report),
    });
    this.loaded = new Promise((loaded) => this.#mailbox.read<Pick<FromListener, 'loaded'>>({ loaded }));
    void this.loaded.then(() => this.#watch(env, setup.taken, 0));
    serveRelayedCalls(this.#mailbox, methods, env.log);
    credentials?.client.onChange(() => this.#write('tls', credentials.client.current));
    credentials?.onTokenKeys(() => this.#write('tokenKeys', credentials.tokenKeys()));
  }

  /** A node whose listener hangs would go on leading, out of everybody's reach. Counts looks, not time: a process that was stopped as a
   *  whole has missed none. */
  #watch(env: Env, taken: Taken, silentLooks: number): void {
    if (silentLooks === SILENT_LOOKS_MAX) env.fatal('the client listener hangs');
    if (this.#isExiting) return;
    const before = Atomics.load(taken, 0);
    this.#watchTimer = env.clock.after(LOOK_MS, () =>
      this.#watch(env, taken, Atomics.load(taken, 0) === before ? silentLooks + 1 : 0),
    );
  }

  /** @returns the address it listens on. @throws ListenError */
  listen(address: string): Promise<string> {
    this.#write('listen', address);
    return new Promise((listening, reject) =>
      this.#mailbox.read<Pick<FromListener, 'listening' | 'cannotListen'>>({
        listening,
        cannotListen: (code, message) => reject(new ListenError(code, message, undefined)),
      }),
    );
  }

  /** What grpc.health.v1 says of the node and each of its services. */
  setServing(isServing: boolean): void {
    if (isServing !== this.#isServing) this.#write('serving', isServing);
    this.#isServing = isServing;
  }

  report(): Promise<ListenerReport> {
    if (this.#isExiting) return Promise.resolve(NO_REPORT);
    this.#write('report');
    return new Promise((resolve) => this.#reports.push(resolve));
  }

  /** Refuses new calls, lets those in progress end within `limits.drain`, then closes the connections. */
  drain(): Promise<void> {
    this.#write('drain');
    return new Promise((drained) => this.#mailbox.read<Pick<FromListener, 'drained'>>({ drained }));
  }

  /** Once the node has ended all calls: what is audited of them still comes through this thread. */
  async exit(): Promise<void> {
    this.#isExiting = true;
    this.#watchTimer?.cancel();
    this.#write('finish');
    await new Promise<void>((finished) => this.#mailbox.read<Pick<FromListener, 'finished'>>({ finished }));
    await this.#worker.terminate();
  }
}
