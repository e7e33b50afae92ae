import { execFileSync } from 'node:child_process';
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { cryptoRandom, EXIT_FATAL, fatalEnd, jsonLogger, type ProcessEnd, realClock } from './real-env.js';

class Ended extends Error {}

function recorded(): { end: ProcessEnd; written: string[]; codes: number[] } {
  const written: string[] = [];
  const codes: number[] = [];
  return {
    written,
    codes,
    end: {
      write: (text) => written.push(text),
      exit: (code) => {
        codes.push(code);
        throw new Ended();
      },
    },
  };
}

describe('a fatal error', () => {
  it('logs one JSON line with the reason, and exits with a dedicated code', () => {
    const { end, written, codes } = recorded();
    const fatal = fatalEnd(end, { node: 'n1' });
    expect(() => fatal('the log could not be written', new Error('ENOSPC'))).toThrow(Ended);
    expect(codes).toEqual([EXIT_FATAL]);
    const line: unknown = JSON.parse(written.join(''));
    expect(line).toMatchObject({
      level: 'fatal',
      node: 'n1',
      msg: 'the log could not be written',
      err: { message: 'ENOSPC' },
    });
  });

  it('logs nothing more if another failure occurs during the exit', () => {
    const { end, written, codes } = recorded();
    const fatal = fatalEnd(end, {});
    for (const reason of ['first', 'second']) expect(() => fatal(reason)).toThrow(Ended);
    expect(written).toHaveLength(1);
    expect(codes).toEqual([EXIT_FATAL, EXIT_FATAL]);
  });
});

describe('a log whose output is blocked', () => {
  it('does not block the node, and resumes when the output is read', () => {
    const folder = temporaryFolder();
    const path = join(folder, 'pipe');
    execFileSync('mkfifo', [path]);
    const pipe = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
    const read = (): string => {
      const bytes = Buffer.alloc(2 ** 20);
      return bytes.toString('utf8', 0, readSync(pipe, bytes, 0, bytes.length, null));
    };
    const log = jsonLogger('info', {}, pipe);
    for (let line = 0; line < 5_000; line += 1) log.info({ line }, 'x'.repeat(100)); // far more than a pipe takes
    let text = '';
    let line = 5_000;
    // To the very last one: the log must hold nothing for a descriptor that is closed.
    for (; !text.endsWith(`"line":${line - 1},"msg":"somebody reads"}\n`); line += 1) {
      log.info({ line }, 'somebody reads');
      text += read();
    }
    closeSync(pipe);
    const told = text.trimEnd().split('\n');
    expect(told.map((each) => (JSON.parse(each) as { line: number }).line)).toEqual(
      Array.from({ length: line }, (_, at) => at),
    );
    expect(line).toBeGreaterThan(5_001);
  });
});

describe('the machine’s environment', () => {
  it('draws numbers in [0, 1) that differ', () => {
    const random = cryptoRandom();
    const drawn = Array.from({ length: 1_000 }, () => random.next());
    expect(drawn.every((number) => number >= 0 && number < 1)).toBe(true);
    expect(new Set(drawn).size).toBeGreaterThan(990);
  });

  it('cancels timers', async () => {
    let called = false;
    realClock
      .after(0, () => {
        called = true;
      })
      .cancel();
    await new Promise<void>((resolve) => realClock.after(5, resolve));
    expect(called).toBe(false);
  });
});
