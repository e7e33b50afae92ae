/** Folders for the files that unit tests write. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Creates an empty folder. A test need not remove it, because it is inside the folder of the run (`test/temporary-folder.ts`). */
export const temporaryFolder = (): string => mkdtempSync(join(tmpdir(), 'test-'));
