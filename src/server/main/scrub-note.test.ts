import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { until } from '../../../test/until.js';
import { silentLogger } from '../../env/env.js';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { ScrubNote } from './scrub-note.js';

it('names the group that the scrubber was reading after a crash, and leaves nothing after a clean stop', async () => {
  const directory = temporaryFolder();
  const log = { ...silentLogger, info: vi.fn() };
  const [crashed, next] = [new ScrubNote(directory), new ScrubNote(directory)];
  await crashed.open(log);
  for (const group of [120, 7]) {
    crashed.write(group);
    await until(() => Number(readFileSync(join(directory, 'scrubbing'), 'utf8')) === group);
  }
  await next.open(log);
  expect(log.info.mock.calls.map(([facts]) => facts)).toEqual([{ scrubbedGroup: 7 }]);
  await Promise.all([crashed.remove(), next.remove()]);
  expect(readdirSync(directory)).toEqual([]);
});
