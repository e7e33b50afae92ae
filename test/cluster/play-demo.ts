/** Runs a fault demonstration for a test, and removes the directory that it keeps. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { type Said, watch } from './faults/command-line.js';
import { projectRoot } from './project-root.js';

export async function play(...args: string[]): Promise<Said> {
  const script = join(projectRoot, 'dist/test/cluster/demo.js');
  const playing = watch(process.execPath, [script, ...args], { cwd: projectRoot });
  onTestFinished(() => {
    if (playing.isOver) return;
    playing.child.kill('SIGKILL');
    throw new Error(`the demonstration did not end. It had said:\n${playing.out}\n${playing.err}`);
  });
  const said = await playing.ended;
  const kept = /everything is kept in (\S+)/.exec(said.out)?.[1];
  if (kept !== undefined) rmSync(kept, { recursive: true, force: true });
  return said;
}
