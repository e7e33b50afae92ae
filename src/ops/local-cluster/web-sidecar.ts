/**
 * Runs the web gateway of `railkv start`. The cluster can sell without it, so a failure here never prevents the start. The gateway
 * keeps no state, so it is restarted when it exits.
 */
import { appendFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { WEB_ADDRESSES } from '../../railway/config/web-section.js';
import { BARCODE_PUBLIC_FILE, ensureBarcodeKey } from './barcode-key.js';
import type { ClusterFile } from './cluster-file.js';
import { describeExit, spawnRailkv } from './node-process.js';
import { Supervisor } from './supervisor.js';

/** The URLs of the running gateway, or why it is not running. */
export type WebReport =
  { readonly shop: string; readonly console: string; readonly staff: string } | { readonly failure: string };

export interface WebSidecarOptions {
  readonly file: ClusterFile;
  /** The path of the CLI's entry script. */
  readonly main: string;
  readonly isFree: (address: string) => Promise<boolean>;
  readonly freePort: () => Promise<number>;
  readonly wait: (ms: number) => Promise<void>;
  readonly print: (text: string) => void;
}

/** The time for a start, in addition to the configured time for which a gateway may load its view. */
const START_TIMEOUT_MS = 120_000;
const STOP_TIMEOUT_MS = 15_000;
const STDERR_KEPT_MAX = 4_096;
const READY = /^ready: shop (\S+) console (\S+) .* staff (\S+)\s/m;
/** The client address of the first node in the cluster file that `railkv start` creates. */
const DEFAULT_NODE = '127.0.0.1:7201';

/**
 * Returns the command-line options for the gateway's listen addresses that the cluster file does not set.
 *
 * The gateway tries its default ports only if the cluster's nodes use their default ports. At most one such cluster can run on a
 * machine, so clusters that start concurrently never compete for a port. A listener whose public URL is configured always keeps
 * its default port, because a proxy or an identity provider expects it there.
 */
export async function addressOptions({
  file: { config },
  isFree,
  freePort,
}: Pick<WebSidecarOptions, 'file' | 'isFree' | 'freePort'>): Promise<string[]> {
  const { web } = config;
  const fixed = {
    shop: web?.shop ?? web?.publicUrl,
    console: web?.console ?? web?.consoleUrl,
    http: web?.http,
  };
  const hasDefaultPorts = config.nodes.some(({ client }) => client === DEFAULT_NODE);
  const options: string[] = [];
  for (const use of ['shop', 'console', 'http'] as const) {
    if (fixed[use] !== undefined || (hasDefaultPorts && (await isFree(WEB_ADDRESSES[use])))) continue;
    options.push(`--${use}`, `127.0.0.1:${await freePort()}`);
  }
  // The staff site is served only if it is given an address, so its default address is passed too.
  if (web?.staff !== undefined) return options;
  const isDefault = web?.staffUrl !== undefined || (hasDefaultPorts && (await isFree(WEB_ADDRESSES.staff)));
  return [...options, '--staff', isDefault ? WEB_ADDRESSES.staff : `127.0.0.1:${await freePort()}`];
}

/** Names the public half of the key that `railkv start` creates for the order service, unless the cluster file has its own keys. */
function barcodeOptions({ config, places }: ClusterFile): string[] {
  if ((config.web?.barcodeKeys ?? config.services?.barcodeKeyFrom) !== undefined) return [];
  const directory = join(dirname(places.data), 'certs');
  ensureBarcodeKey(directory);
  return ['--barcode-keys', join(directory, BARCODE_PUBLIC_FILE)];
}

export class WebSidecar {
  #supervisor: Supervisor | undefined;
  /** The end of the standard error of the latest process. */
  #stderr = '';

  constructor(private readonly options: WebSidecarOptions) {}

  /** Starts the gateway, and waits until it listens or has exited. */
  async start(): Promise<WebReport> {
    const { file, wait, print } = this.options;
    const args = [
      'web',
      '--config',
      file.path,
      ...(await addressOptions(this.options)),
      ...barcodeOptions(file),
    ];
    const log = file.places.logOf('web');
    let isReported = false;
    const report = await new Promise<WebReport>((resolve) => {
      const onStderr = (text: string): void => {
        appendFileSync(log, text);
        this.#stderr = (this.#stderr + text).slice(-STDERR_KEPT_MAX);
        const [, shop, console, staff] = READY.exec(this.#stderr) ?? [];
        if (shop && console && staff) resolve({ shop, console, staff });
      };
      this.#supervisor = new Supervisor({
        nodes: [{ id: 'web', config: file.path, log }],
        spawn: () => {
          this.#stderr = '';
          return spawnRailkv(this.options, args, log, onStderr);
        },
        restart: true,
        wait,
        onDeath: ({ exit, willRestart }) => {
          const cause = /^error: (.*)/ms.exec(this.#stderr.trimEnd())?.[1];
          const failure = cause ?? `the web gateway ${describeExit(exit)}; its log: ${log}`;
          if (isReported)
            print(`${failure}\n${willRestart ? '' : 'the web gateway is not restarted any more\n'}`);
          else {
            resolve({ failure });
            void this.stop();
          }
        },
        onRestart: (_, pid) => print(`the web gateway was restarted, as process ${pid ?? '?'}\n`),
      });
      this.#supervisor.start();
      void wait(START_TIMEOUT_MS + (file.config.web?.limits.viewWait ?? 0)).then(() =>
        resolve({ failure: `the web gateway is still starting: read ${log}` }),
      );
    });
    isReported = true;
    return report;
  }

  async stop(): Promise<void> {
    await this.#supervisor?.stop(STOP_TIMEOUT_MS);
  }
}
