import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { testEnv } from '../../store/testing/world.js';
import { UpkeepFile } from './upkeep-file.js';

it('keeps the progress across a restart, and makes a purge due if the file is unreadable', async () => {
  const directory = temporaryFolder();
  const open = () => new UpkeepFile(directory, testEnv(), () => undefined);
  const first = open();
  expect(first.purge).toBeUndefined();
  first.purged({ atMs: 5, applied: [[1, 9]] });
  first.scrubbing(7);
  await first.save();
  expect(open()).toMatchObject({ scrubGroup: 7, purge: { atMs: 5, applied: [[1, 9]] } });
  writeFileSync(join(directory, 'upkeep.json'), '{"scrub');
  expect(open()).toMatchObject({ scrubGroup: 0, purge: { atMs: 0 } });
});
