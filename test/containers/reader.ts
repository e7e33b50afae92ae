/** A reader of docs/containers.md: a fresh copy of the checkout, and a shell in which `docker` is Podman. */
import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { shellWord } from '../../src/text/shell-word.js';
import { projectRoot } from '../cluster/project-root.js';
import { codeBlocks, readPage } from '../markdown.js';

/** Podman would name the image localhost/railkv, but Compose asks for this name. */
export const IMAGE = 'docker.io/library/railkv';

const DOCKER = `#!/bin/sh
[ "$1" = compose ] || exec podman "$@"
shift
exec docker-compose "$@"
`;

const COMMAND_MS_MAX = 20 * 60_000;

/** Returns the code blocks of one language under a heading of the page. */
export function blocksOf(heading: string, language = 'sh'): string[] {
  const sections = readPage('docs/containers.md').split(/^## /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`docs/containers.md has no section '${heading}'`);
  return codeBlocks(section).flatMap((block) => (block.language === language ? block.code : []));
}

export class Reader {
  readonly #scratch = mkdtempSync(join(tmpdir(), 'railkv-containers-'));
  readonly folder = join(this.#scratch, 'checkout');
  readonly #env: NodeJS.ProcessEnv;
  /** Podman's Docker API, unless DOCKER_HOST names one. */
  readonly #service: ChildProcess | undefined;

  constructor() {
    const files = execFileSync('git', ['ls-files', '-z'], { cwd: projectRoot, maxBuffer: 2 ** 26 });
    for (const path of files.toString().split('\0').filter(Boolean))
      cpSync(join(projectRoot, path), join(this.folder, path));
    symlinkSync(join(projectRoot, 'node_modules'), join(this.folder, 'node_modules'));
    // `npx railkv` builds this folder again, which must not touch the build that other jobs are running.
    cpSync(join(projectRoot, 'dist'), join(this.folder, 'dist'), { recursive: true });
    const bin = join(this.#scratch, 'bin');
    mkdirSync(bin);
    writeFileSync(join(bin, 'docker'), DOCKER, { mode: 0o755 });
    const socket = process.env['DOCKER_HOST'] || `unix://${this.#scratch}/api.sock`;
    this.#env = { ...process.env, PATH: `${bin}:${process.env['PATH']}`, DOCKER_HOST: socket };
    if (!process.env['DOCKER_HOST'])
      this.#service = spawn('podman', ['system', 'service', '--time', '0', socket], { stdio: 'ignore' });
  }

  /** @returns The standard output. @throws Error with all output if a command fails. */
  async run(script: string): Promise<string> {
    const options = { cwd: this.folder, env: this.#env, timeout: COMMAND_MS_MAX, maxBuffer: 2 ** 26 };
    const running = promisify(execFile)('bash', ['-eo', 'pipefail', '-c', script], options);
    running.child.stdin?.end();
    const { stdout } = await running.catch((error: Error & { stdout: string }) => {
      throw new Error(`${error.message}${error.stdout}`);
    });
    return stdout;
  }

  /** Runs one shell block of the page. */
  follow(heading: string, block = 0): Promise<string> {
    const script = blocksOf(heading)[block];
    if (script === undefined) throw new Error(`the section '${heading}' has no block ${block}`);
    return this.run(script);
  }

  /** Starts a command that keeps running, as in a terminal of its own. */
  start(command: string): { output(): string; interrupt(): Promise<void> } {
    const child = spawn('bash', ['-c', `exec ${command}`], { cwd: this.folder, env: this.#env });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
    const ended = new Promise<void>((resolve) => child.once('close', () => resolve()));
    return {
      output: () => output,
      interrupt() {
        child.kill('SIGINT');
        return ended;
      },
    };
  }

  /** Builds the image without a network, from the cache that `npm ci` has filled. */
  async build(baseImage: string): Promise<void> {
    await this.run(`printf 'offline=true\\nregistry=%s\\n' "$(npm config get registry)" > ../npmrc
      podman build --pull=never --isolation chroot --format docker --build-arg NODE_IMAGE=${shellWord(baseImage)} \\
        -v "$(npm config get cache):/root/.npm:O" -v "$PWD/../npmrc:/root/.npmrc:ro" -f deploy/Containerfile -t ${IMAGE} .`);
  }

  close(): void {
    this.#service?.kill();
    rmSync(this.#scratch, { recursive: true });
  }
}
