/**
 * Makes the copies of the tree in which bugs are planted. The build is copied once, so that the project can change meanwhile. Each bug
 * gets its own directory, which hard-links every file that its patch does not touch, so that several bugs can run in parallel. Only
 * the patched files are compiled, each on its own (isolatedModules). The original tree is never written.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import {
  cpSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ts from 'typescript';
import { applyHunks, type FilePatch, PatchError } from './patch.js';

/** The script that runs in each copy of the tree. */
const ENTRY = 'test/sim/planted/try-seeds.js';

/** The files that no simulation loads. */
const UNUSED = /\.(d\.ts|test\.[jt]s)$|[\\/](railkv-client|bundle)$/;

/** The options of tsconfig.json, adapted for compiling single files: the output is an ES module regardless of any package.json. */
const OPTIONS: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2025,
  module: ts.ModuleKind.ESNext,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  verbatimModuleSyntax: true,
  isolatedModules: true,
};

export class Workshop {
  readonly #root: string;
  /** The copy without a planted bug. */
  readonly sound: Bench;

  /** @param project the built tree that is copied */
  constructor(project: string) {
    this.#root = mkdtempSync(join(tmpdir(), 'railkv-planted-'));
    const copy = join(this.#root, 'sound');
    const filter = (path: string): boolean => !UNUSED.test(path);
    for (const folder of ['src', 'dist/src', 'dist/test'])
      cpSync(join(project, folder), join(copy, folder), { recursive: true, filter });
    cpSync(join(project, 'package.json'), join(this.#root, 'package.json'));
    for (const folder of ['node_modules', 'examples', 'docs', 'test'])
      symlinkSync(join(project, folder), join(this.#root, folder));
    this.sound = new Bench(copy);
  }

  /**
   * Creates a copy of the tree with the bug planted.
   * @throws PatchError if the patch does not apply
   */
  plant(name: string, files: readonly FilePatch[]): Bench {
    const changed = files.map((file) => {
      if (!file.path.startsWith('src/')) throw new PatchError(`${file.path} is not part of the product`);
      const before = readFileSync(join(this.sound.root, file.path), 'utf8');
      return { path: file.path, text: applyHunks(file, before) };
    });
    const root = join(this.#root, name);
    linkAll(join(this.sound.root, 'dist'), join(root, 'dist'));
    for (const { path, text } of changed) compile(root, path, text);
    return new Bench(root);
  }

  close(): void {
    rmSync(this.#root, { recursive: true, force: true });
  }
}

/** One compiled copy of the tree, with or without a planted bug. */
export class Bench {
  readonly #children = new Set<ChildProcess>();

  constructor(readonly root: string) {}

  /**
   * Runs seeds in a child process.
   * @param line receives each line of the output, and returns whether to continue
   */
  async run(args: readonly string[], line: (text: string) => boolean): Promise<void> {
    const child = spawn(
      process.execPath,
      ['--max-semi-space-size=128', join(this.root, 'dist', ENTRY), ...args],
      {
        stdio: ['ignore', 'pipe', 'pipe'],
      },
    );
    this.#children.add(child);
    let rest = '';
    let complaints = '';
    let enough = false;
    child.stderr.on('data', (data: Buffer) => {
      complaints = (complaints + data.toString()).slice(-4_000);
    });
    child.stdout.on('data', (data: Buffer) => {
      const lines = (rest + data.toString()).split('\n');
      rest = lines.pop() ?? '';
      for (const text of lines) enough ||= !line(text);
      if (enough) child.kill();
    });
    const code = await new Promise<number | null>((resolve) => child.on('close', resolve));
    this.#children.delete(child);
    if (code !== 0 && !enough) throw new Error(`the simulation ended with code ${code}: ${complaints}`);
  }

  close(): void {
    for (const child of this.#children) child.kill();
    rmSync(this.root, { recursive: true, force: true });
  }
}

/** @throws Error with the compiler's message if the file has a syntax error */
function compile(root: string, path: string, text: string): void {
  const { outputText, diagnostics = [] } = ts.transpileModule(text, {
    compilerOptions: OPTIONS,
    fileName: path,
    reportDiagnostics: true,
  });
  const wrong = diagnostics[0];
  if (wrong !== undefined)
    throw new Error(`${path}: ${ts.flattenDiagnosticMessageText(wrong.messageText, ' ')}`);
  const to = join(root, 'dist', path).replace(/\.ts$/, '.js');
  rmSync(to, { force: true }); // it is a hard link, so writing to it would change every copy
  writeFileSync(to, outputText);
}

function linkAll(from: string, to: string): void {
  mkdirSync(to, { recursive: true });
  for (const entry of readdirSync(from, { withFileTypes: true }))
    if (entry.isDirectory()) linkAll(join(from, entry.name), join(to, entry.name));
    else linkSync(join(from, entry.name), join(to, entry.name));
}
