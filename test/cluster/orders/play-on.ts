/** Runs one scene of a demo on a new stage in a temporary directory. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeCaches } from '../cache-option.js';
import { type NewStageOptions, Stage } from './stage.js';

/**
 * @param options.keep Keeps the directory. It is always kept if the scene fails.
 * @returns whether the scene passed
 */
export async function playOn(
  name: string,
  { keep, ...options }: Omit<NewStageOptions, 'directory'> & { readonly keep: boolean },
  play: (stage: Stage) => Promise<boolean>,
  say: (text: string) => void,
): Promise<boolean> {
  const directory = mkdtempSync(join(tmpdir(), `railkv-${name}-`));
  let stage: Stage | undefined;
  let good = false;
  try {
    stage = await Stage.start({ directory, ...options });
    const played = await play(stage);
    if (options.cache !== undefined) say(await describeCaches(stage.nodes));
    good = played;
  } catch (error) {
    say(`FAILED: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`);
  } finally {
    await stage?.end();
    if (good && !keep) rmSync(directory, { recursive: true });
    else say(`everything is kept in ${directory}`);
  }
  return good;
}
