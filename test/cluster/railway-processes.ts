/** Prepares the processes that make a cluster sell for money, for tests and benchmarks: the bank, the services and gateways. It starts none. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { freePorts, type NodeProcesses } from './node-processes.js';
import { ServerProcess } from './server-process.js';

export interface BankSetup {
  readonly directory: string;
  readonly port: number;
  readonly address: string;
  readonly secret: string;
  readonly secretFile: string;
}

/** The two listeners of a services process or a gateway, each as `host:port`. */
export interface Listeners {
  readonly client: string;
  /** Serves the metrics and the health checks. */
  readonly http: string;
}

export interface GatewayProcess extends Listeners {
  readonly server: ServerProcess;
}

/** A condition of readiness in addition to /readyz. */
type Serves = (client: string) => Promise<boolean>;

export const newWebhookSecret = (): string => `whsec_${randomBytes(32).toString('base64')}`;

export async function freeListeners(): Promise<Listeners> {
  const [client, http] = await freePorts(2);
  return { client: `127.0.0.1:${client}`, http: `127.0.0.1:${http}` };
}

export const responds = (url: string) => async (): Promise<boolean> => (await fetch(url)).status < 500;

export async function setUpBank(directory: string): Promise<BankSetup> {
  const [port = 0] = await freePorts(1);
  const [secret, secretFile] = [newWebhookSecret(), join(directory, 'secret')];
  mkdirSync(directory);
  writeFileSync(secretFile, secret, { mode: 0o600 });
  return { directory, port, address: `http://127.0.0.1:${port}`, secret, secretFile };
}

export class RailwayProcesses {
  /** @param program The flags of Node.js, if any, and the entry point of a build. */
  constructor(
    private readonly directory: string,
    private readonly nodes: NodeProcesses,
    private readonly program: readonly string[],
  ) {}

  /** Writes the nodes' cluster file with one more section. @returns The path of the copy. */
  configWith(section: string, settings: object): string {
    const path = join(this.directory, `${section}.yaml`);
    writeFileSync(
      path,
      `${readFileSync(this.nodes.configPath, 'utf8')}\n${stringify({ [section]: settings })}`,
    );
    return path;
  }

  /** @param trouble The fault rate in percent. */
  bank({ directory, port, address }: BankSetup, trouble = 0): ServerProcess {
    const flags = [
      '--directory',
      directory,
      '--listen',
      `127.0.0.1:${port}`,
      ...(trouble > 0 ? ['--fault-rate', String(trouble)] : []),
    ];
    return this.#process('bank', ['payments', 'sandbox', ...flags], responds(`${address}/pay/none`));
  }

  services(name: string, listeners: Listeners, flags: readonly string[], serves?: Serves): ServerProcess {
    return this.#probed(name, ['services', '--client', listeners.client, ...flags], listeners, serves);
  }

  async gateway(name: string, flags: readonly string[], serves?: Serves): Promise<GatewayProcess> {
    const listeners = await freeListeners();
    return {
      ...listeners,
      server: this.#probed(name, ['web', '--shop', listeners.client, ...flags], listeners, serves),
    };
  }

  #probed(
    name: string,
    args: readonly string[],
    { client, http }: Listeners,
    serves: Serves = async () => true,
  ): ServerProcess {
    const isReady = async (): Promise<boolean> =>
      (await fetch(`http://${http}/readyz`)).ok && (await serves(client));
    return this.#process(name, [...args, '--http', http], isReady);
  }

  #process(name: string, args: readonly string[], isReady: () => Promise<boolean>): ServerProcess {
    return new ServerProcess(name, [...this.program, ...args], this.nodes.logPath(name), isReady, {
      command: this.nodes.options.executable,
    });
  }
}
