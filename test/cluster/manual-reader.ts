/**
 * Follows a page of the manual as a reader would, in a folder where railkv is installed.
 *
 * - Each line of an `sh` block is run. It must exit with 0, or as its comment says (`# exits with code 5`).
 * - A `js` block is saved under the file name in its first line.
 * - A `text` block quotes output, which some terminal must print after the latest command began.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { CodeBlock } from '../markdown.js';
import { until } from '../until.js';
import { type Watched, watch } from './faults/command-line.js';
import { railkvInProcess } from './faults/in-process.js';

/** The commands that keep running in a terminal of their own. */
const START = 'npx railkv start';
const SERVE = 'npx railkv serve --node';
const JOIN = 'npx railkv serve --join';
const RECEIVER = 'node receiver.mjs';

/** Calls the installed program directly, because npx takes as long to start as a short command. */
const withoutNpx = (command: string): string => command.replace(/^npx /, 'node_modules/.bin/');

/** Builds a pattern for quoted output. Spacing, numbers, seat letters and order ids may differ, and `...` stands for any text. */
function patternOf(quoted: string): RegExp {
  const lines = quoted.split('\n').filter((line) => !['', '...'].includes(line.trim()));
  const patterns = lines.map((line) =>
    line
      .trim()
      .replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')
      .replaceAll('\\.\\.\\.', '.*')
      .replaceAll(/\/[a-z\d-]{24}$/g, '/[\\w-]+')
      .replaceAll(/\b\d+[A-F]\b/g, '\\d+[A-F]')
      .replaceAll(/\b\d+(\\\.\d+)? m?s\b/g, '.+')
      // Prices stay exact, because they show that a seat was paid for.
      .replaceAll(/\b\d+\\\.00\b|\b\d+\b/g, (number) => (number.endsWith('.00') ? number : '\\d+'))
      .replaceAll(/ +/g, ' +'),
  );
  return new RegExp(`^ *${patterns.join(' *$[^]*?^ *')} *$`, 'm');
}

export class ManualReader {
  readonly #terminals = new Map<string, Watched>();
  /** Everything that any terminal has printed since the latest command began. */
  #printed = '';
  #reference = '';

  /** @param withFreePorts Replaces the ports that the manual names. */
  constructor(
    private readonly folder: string,
    private readonly withFreePorts: (text: string) => string,
  ) {}

  async follow(blocks: readonly CodeBlock[]): Promise<void> {
    for (const [at, { language, code }] of blocks.entries()) {
      const next = blocks[at + 1];
      const quoted = next?.language === 'text' ? next.code : undefined;
      const lines = language === 'sh' ? code.trim().split('\n') : [];
      for (const line of lines) await this.run(line, line === lines.at(-1) ? quoted : undefined);
      if (language === 'js') this.#save(code);
      if (language === 'text') await this.#see(code);
    }
  }

  /** @param quoted The output that the manual shows for this line. */
  async run(line: string, quoted?: string): Promise<void> {
    const command = this.withFreePorts(line)
      .replace(/^(npm ci && )?npm start$/, START)
      .replace('REFERENCE', this.#reference)
      .replace(
        'PID',
        () => /^ *n1 .* (\d+) +\d+ of \d+$/m.exec(this.#terminals.get(START)?.out ?? '')?.[1] ?? 'PID',
      );
    const lasting = [START, SERVE, JOIN, RECEIVER].find((each) => command.startsWith(each));
    if (lasting !== undefined) {
      // A cluster cannot start while one of its nodes runs in another terminal.
      if (lasting === START) for (const node of [JOIN, SERVE]) await this.#interrupt(node);
      await this.#interrupt(lasting);
      const terminal = this.#open(command);
      this.#terminals.set(lasting, terminal);
      if (lasting === JOIN) await this.#awaitFourthNode(terminal);
      // A Ctrl-C that arrives before the shell has started the command would never reach it.
      else await terminal.printed(lasting === SERVE ? /the node listens/ : /^ready: .*\n/m);
      return;
    }
    const code = Number(/# exits with code (\d+)/.exec(command)?.[1] ?? 0);
    // The status follows a node's death or return only after a moment, so a reader would repeat the command too. The exit code
    // is not enough, because it is already 0 while a returning node is connected to only one of its peers.
    if (command.startsWith('npx railkv status')) {
      await until(
        async () =>
          (await this.#open(withoutNpx(command)).ended).code === code &&
          (quoted === undefined || patternOf(quoted).test(this.#printed)),
        () => this.#printed,
      );
      return;
    }
    const ended = await this.#open(withoutNpx(command)).ended;
    expect(ended.code, `${command}\n${this.#printed}`).toBe(code);
    this.#reference = /^order (\S+)$/m.exec(ended.out)?.[1] ?? this.#reference;
  }

  /** Presses Ctrl-C in every terminal. */
  async close(): Promise<void> {
    for (const command of [...this.#terminals.keys()].reverse()) await this.#interrupt(command);
  }

  /** Waits as a reader would, until the restarted node and the new node are both up. */
  async #awaitFourthNode(joining: Watched): Promise<void> {
    await until(
      async () =>
        (await railkvInProcess(['node', 'list'], { cwd: this.folder })).out.match(/^n\d .*\bup\b/gm)
          ?.length === 4,
      () => joining.out + this.#printed,
    );
  }

  #save(code: string): void {
    const name = /^\/\/ (\S+\.mjs)\n/.exec(code)?.[1];
    if (name === undefined) throw new Error(`this snippet does not begin with its file name:\n${code}`);
    writeFileSync(join(this.folder, name), this.withFreePorts(code));
  }

  async #see(quoted: string): Promise<void> {
    const pattern = patternOf(quoted);
    // Only webhooks arrive after their command has ended.
    if (quoted.startsWith('webhook:'))
      await until(
        () => pattern.test(this.#printed),
        () => this.#printed,
      );
    expect(this.#printed).toMatch(pattern);
  }

  #open(command: string): Watched {
    this.#printed = '';
    // npx must use the installed package, and never download one.
    const env = { npm_config_yes: 'false' };
    const terminal = watch('sh', ['-c', command], { cwd: this.folder, env, detached: true });
    for (const stream of [terminal.child.stdout, terminal.child.stderr])
      stream?.on('data', (text: string) => {
        this.#printed += text;
      });
    return terminal;
  }

  async #interrupt(command: string): Promise<void> {
    const terminal = this.#terminals.get(command);
    if (terminal?.child.pid !== undefined && !terminal.isOver) process.kill(-terminal.child.pid, 'SIGINT');
    await terminal?.ended;
    this.#terminals.delete(command);
  }
}
