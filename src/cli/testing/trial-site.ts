/** A temporary folder with a cluster file and the files that it names, in which a test runs `railkv deploy`. */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { type Cluster, RailkvError } from '../../client/index.js';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { filesIn } from '../../ops/deploy/folder-files.js';
import { type FakeApis, FakeTerminal, type Ran, runWith } from './fakes.js';
import { sampleCluster } from './samples.js';

interface DeployJson {
  readonly clusterId: string;
  readonly credentials: readonly unknown[];
  readonly machines: readonly {
    readonly name: string;
    readonly firstStarts: readonly { readonly node: string; readonly by: string }[];
  }[];
  readonly ports: readonly unknown[];
  readonly notes: readonly string[];
}

export class TrialSite {
  readonly #folder = temporaryFolder();
  nowMs = Date.now();
  /** The response of the running cluster, or undefined while it is down. */
  cluster: Partial<Cluster> | undefined;

  constructor(clusterFile: string) {
    onTestFinished(() => rmSync(this.#folder, { recursive: true }));
    writeFileSync(this.path('cluster.yaml'), clusterFile);
    writeFileSync(this.path('mail.password'), 'a password');
    cpSync(new URL('../../../examples/sample-fares', import.meta.url), this.path('fares'), {
      recursive: true,
    });
  }

  path(name: string): string {
    return join(this.#folder, name);
  }

  read(name: string): string {
    return readFileSync(this.path(name), 'latin1');
  }

  /** Returns the content of every file below a folder, by its relative path. */
  contents(folder: string): Record<string, string> {
    return Object.fromEntries(
      filesIn(this.path(folder)).map((name) => [name, this.read(join(folder, name))]),
    );
  }

  edit(from: string, to: string): void {
    writeFileSync(this.path('cluster.yaml'), this.read('cluster.yaml').replace(from, to));
  }

  railkv(args: readonly string[], apis: FakeApis = {}): Promise<Ran> {
    const terminal = new FakeTerminal();
    terminal.time = this.nowMs;
    return runWith(args, apis, terminal);
  }

  run(...options: string[]): Promise<Ran> {
    const describe = async (): Promise<Cluster> => {
      if (this.cluster === undefined) throw new RailkvError('NO_LEADER', 'no node responds');
      return {
        ...sampleCluster,
        clusterId: JSON.parse(this.read('site/authority/deployment.json')).clusterId,
        ...this.cluster,
      };
    };
    return this.railkv(
      [
        'deploy',
        '--config',
        this.path('cluster.yaml'),
        '--out',
        this.path('site'),
        '--no-program',
        ...options,
      ],
      { cluster: { describe } },
    );
  }

  /** @throws Error if the command fails */
  async deploy(...options: string[]): Promise<DeployJson> {
    const { code, stdout } = await this.run(...options, '-o', 'json');
    if (code !== 0) throw new Error(stdout);
    return JSON.parse(stdout);
  }
}
