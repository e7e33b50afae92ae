import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { openLocalFile } from './local-file.js';

let folder: string;
let calls: { readonly file: FileHandle; readonly name: string; readonly bytes: unknown }[];

/** Notes what every file of this process is asked for. */
beforeEach(async () => {
  folder = temporaryFolder();
  calls = [];
  const any = await open(folder);
  const handles = Object.getPrototypeOf(any) as FileHandle;
  await any.close();
  for (const name of ['write', 'datasync'] as const) {
    const own = handles[name] as (...args: unknown[]) => Promise<unknown>;
    vi.spyOn(handles, name).mockImplementation(function (this: FileHandle, ...args: unknown[]) {
      calls.push({ file: this, name, bytes: args[0] });
      return own.apply(this, args) as never;
    });
  }
});
afterEach(() => {
  vi.restoreAllMocks();
});

describe('a small file whose writes are synced', () => {
  it.each([
    ['linux', ['write', 'write']],
    ['darwin', ['write', 'datasync', 'write', 'datasync']],
    ['win32', ['write', 'datasync', 'write', 'datasync']],
  ] as const)('on %s asks for %j', async (platform, expected) => {
    const file = await openLocalFile(join(folder, 'slots'), { create: true }, platform);
    const first = Buffer.from('first');
    await file.write(0, first);
    await file.write(5, Buffer.from('second'));
    const own = calls.find(({ bytes }) => bytes === first)?.file;
    expect(calls.filter((call) => call.file === own).map(({ name }) => name)).toEqual(expected);
    expect(Buffer.from((await file.read(0, 11)) ?? []).toString()).toBe('firstsecond');
    await file.close();
  });
});
