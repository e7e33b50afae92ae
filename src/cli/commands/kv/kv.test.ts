import { describe, expect, it, vi } from 'vitest';
import { type KvScanOptions, RailkvError } from '../../../client/index.js';
import { boundsOf } from '../../../client/kv/key-ranges.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { each, FakeTerminal, runWith } from '../../testing/fakes.js';

const bytes = (text: string) => new TextEncoder().encode(text);
const position = { group: 1, index: 5 };
const entry = (value: Uint8Array) => ({ value, text: Buffer.from(value).toString(), revision: 7 });
const asOf = { group: 1, index: 5, ageMs: 0, nodeId: 'n1' };

describe('kv', () => {
  it('prints a value as text, or as base64 if it is not UTF-8', async () => {
    const get = (key: string) =>
      Promise.resolve(
        key === 'a' ? { ...entry(bytes('100')), asOf } : { ...entry(Uint8Array.of(255)), asOf },
      );
    expect((await runWith(['kv', 'get', 'a'], { kv: { get } })).stdout).toBe('100\n');
    const json = await runWith(['kv', 'get', 'b', '-o', 'json'], { kv: { get } });
    expect(JSON.parse(json.stdout)).toMatchObject({ key: 'b', value: { base64: '/w==' } });
  });

  it("leaves the services' keys out of the table unless they are asked for", async () => {
    const scan = (options: KvScanOptions = {}) => {
      const { from, to } = boundsOf(options);
      const keys = ['a', 'rail', 'railkv-timetable/x', 'railkv/x', 'z'].filter(
        (key) => key >= from && (to === '' || key < to),
      );
      return each(keys.slice(0, options.limit).map((key) => ({ key, ...entry(bytes('v')) })));
    };
    const listed = async (...args: string[]) =>
      (await runWith(['kv', 'scan', ...args], { kv: { scan } })).stdout.match(/^[a-z]\S*/gm);
    expect(await listed()).toEqual(['a', 'rail', 'z']);
    expect(await listed('rail')).toEqual(['rail']);
    expect(await listed('--to', 'b')).toEqual(['a']);
    expect(await listed('railkv/')).toEqual(['railkv/x']);
    expect(await listed('railkv-timetable/')).toEqual(['railkv-timetable/x']);
    expect(await listed('--keys')).toEqual(['a', 'rail', 'railkv/x', 'z']);
  });

  it('rejects a TTL outside its limits and a malformed transaction before it connects', async () => {
    for (const args of [
      ['put', 'a', 'b', '--ttl', '0'],
      ['add', 'a', '--ttl', '401d'],
      ['add', 'a', '--by', '1.5'],
      ['txn', '{'],
    ])
      expect(await runWith(['kv', ...args])).toMatchObject({ code: EXIT.usage, connectedWith: undefined });
  });

  it('has an exit code for a key without a value', async () => {
    const ran = await runWith(['kv', 'get', 'a'], { kv: { get: () => Promise.resolve(undefined) } });
    expect(ran).toMatchObject({ code: EXIT.refused, stdout: '' });
  });

  it('puts what standard input holds', async () => {
    const terminal = new FakeTerminal();
    terminal.input = 'from a pipe';
    let put: unknown;
    await runWith(
      ['kv', 'put', 'a', '-'],
      {
        kv: {
          put: (_key, value) => {
            put = value;
            return Promise.resolve({ position, revision: 7 });
          },
        },
      },
      terminal,
    );
    expect(String(put)).toBe('from a pipe');
  });

  it('compares with or sets what standard input holds, but not both', async () => {
    const requests: string[] = [];
    const cas = async (value: string, expected: string) => {
      const terminal = new FakeTerminal();
      terminal.input = 'piped';
      const compareAndSet = (_key: string, request: { expected: unknown; value: unknown }) => {
        requests.push(`${request.expected} to ${request.value}`);
        return Promise.resolve({ swapped: true as const, position, revision: 7 });
      };
      return (
        await runWith(['kv', 'cas', 'a', value, '--expect', expected], { kv: { compareAndSet } }, terminal)
      ).code;
    };
    expect([await cas('-', 'old'), await cas('new', '-'), await cas('-', '-')]).toEqual([
      EXIT.ok,
      EXIT.ok,
      EXIT.usage,
    ]);
    expect(requests).toEqual(['old to piped', 'piped to new']);
  });

  it("reads a lock's value from standard input", async () => {
    const terminal = new FakeTerminal();
    terminal.input = 'piped';
    let value: unknown;
    const lock = (_key: string, options?: { value?: unknown }) => {
      value = options?.value;
      return Promise.reject(new RailkvError('LOCK_HELD', 'the lock is held'));
    };
    await runWith(['lock', 'a', '--value', '-', '--', 'true'], { kv: { lock } }, terminal);
    expect(String(value)).toBe('piped');
  });

  it('takes the values of an export in a transaction', async () => {
    const txn = vi.fn(() => Promise.resolve({ succeeded: true, revision: 7, results: [], position }));
    const run = (value: unknown) =>
      runWith(['kv', 'txn', JSON.stringify({ success: [{ op: 'put', key: 'a', value }] })], { kv: { txn } });
    await run({ base64: '/w==' });
    expect(txn).toHaveBeenCalledWith(
      { success: [{ op: 'put', key: 'a', value: Buffer.of(255) }] },
      expect.anything(),
    );
    expect((await run(5)).stderr).toContain('{"base64": TEXT}');
  });

  it('says how to give a value that begins with a dash', async () => {
    expect((await runWith(['kv', 'put', 'a', '-Xmx512m'], {})).stderr).toContain('after --');
  });

  it('scans a prefix, and prints the command for the next page', async () => {
    let range: unknown;
    const pairs = ['u/1', 'u/2', 'u/3'].map((key) => ({ key, ...entry(bytes('x')) }));
    const scan = (options?: object) => {
      range = options;
      return each(pairs);
    };
    const ran = await runWith(['kv', 'scan', 'u/', '--limit', '2', '-o', 'json'], { kv: { scan } });
    expect(range).toMatchObject({ prefix: 'u/', limit: 3 });
    expect(JSON.parse(ran.stdout)).toMatchObject({
      more: true,
      next: 'u/3',
      pairs: [{ key: 'u/1' }, { key: 'u/2' }],
    });
    expect((await runWith(['kv', 'scan', 'u/', '--keys'], { kv: { scan } })).stdout).toBe('u/1\nu/2\nu/3\n');
  });

  it('pages within a prefix, and keeps the hint out of standard output', async () => {
    let range: unknown;
    const keys = ['u/2', "u/it's"];
    const scan = (options?: object) => {
      range = options;
      return each(keys.map((key) => ({ key, ...entry(bytes('x')) })));
    };
    const args = ['kv', 'scan', 'u/', '--from', 'u/2', '--to', 'z', '--limit', '1', '--keys'];
    const ran = await runWith(args, { kv: { scan } });
    expect(range).toMatchObject({ prefix: 'u/', from: 'u/2', to: 'z' });
    expect(ran).toMatchObject({
      stdout: 'u/2\n',
      stderr: "more: railkv kv scan u/ --from 'u/it'\\''s' --to z --limit 1 --keys\n",
    });
  });

  it('shows the control characters of a key on a terminal, and gives them to a pipe as they are', async () => {
    const key = 'a\u001b]0;x\u0007\n';
    const scan = () => each([{ key, ...entry(bytes('\u001b[31m')) }]);
    const get = () => Promise.resolve({ ...entry(bytes('one\n\u001b[31mtwo')), asOf });
    const terminal = new FakeTerminal();
    terminal.outIsTty = true;
    terminal.env = { NO_COLOR: '1' };
    await runWith(['kv', 'scan', 'a', '--keys'], { kv: { scan } }, terminal);
    await runWith(['kv', 'scan', 'a'], { kv: { scan } }, terminal);
    await runWith(['kv', 'get', 'a'], { kv: { get } }, terminal);
    expect(terminal.stdout).toBe(
      'a\\u001b]0;x\\u0007\\n\nKEY                  VALUE\na\\u001b]0;x\\u0007\\n  \\u001b[31m\none\n\\u001b[31mtwo\n',
    );
    expect((await runWith(['kv', 'scan', 'a', '--keys'], { kv: { scan } })).stdout).toBe(`${key}\n`);
    expect((await runWith(['kv', 'get', 'a'], { kv: { get } })).stdout).toBe('one\n\u001b[31mtwo\n');
  });

  it('names the limit of a value that is too large', async () => {
    const terminal = new FakeTerminal();
    terminal.input = 'x'.repeat(70_000);
    const ran = await runWith(['kv', 'put', 'a', '-'], {}, terminal);
    expect(ran.code).toBe(EXIT.usage);
    expect(ran.stderr).toContain('65536');
  });

  it('compares and sets only with something to compare', async () => {
    const swapped = (answer: boolean) => ({
      kv: {
        compareAndSet: () => Promise.resolve({ swapped: answer, value: bytes('7'), position, revision: 7 }),
      },
    });
    expect((await runWith(['kv', 'cas', 'a', '1'])).code).toBe(EXIT.usage);
    expect((await runWith(['kv', 'cas', 'a', '1', '--absent', '--expect', '0'])).code).toBe(EXIT.usage);
    expect((await runWith(['kv', 'cas', 'a', '1', '--absent'], swapped(true))).code).toBe(EXIT.ok);
    const mismatch = await runWith(['kv', 'cas', 'a', '1', '--expect', '0'], swapped(false));
    expect(mismatch.code).toBe(EXIT.refused);
    expect(mismatch.stderr).toContain("holds '7'");
  });

  it('decrements down to a floor', async () => {
    let asked: unknown;
    const decrement = (_key: string, request?: object) => {
      asked = request;
      return Promise.resolve({ value: 98, position, revision: 7 });
    };
    expect(
      (await runWith(['kv', 'decr', 'seats', '--by', '2', '--floor', '-5'], { kv: { decrement } })).stdout,
    ).toBe('98\n');
    expect(asked).toEqual({ by: 2, floor: -5 });
    expect((await runWith(['kv', 'decr', 'seats', '--by', '0'])).code).toBe(EXIT.usage);
  });

  it('explains how to resolve a write whose outcome is unknown', async () => {
    const metadata = { key: "it's", requestId: 'r1' };
    const put = () => Promise.reject(new RailkvError('UNKNOWN', 'no answer', { metadata }));
    const ran = await runWith(['kv', 'put', "it's", 'x'], { kv: { put } });
    expect(ran.code).toBe(EXIT.unknown);
    expect(ran.stderr).toContain("railkv kv settle 'it'\\''s' r1");
    const settled = await runWith(['kv', 'settle', "it's", 'r1'], {
      kv: { settle: () => Promise.resolve({ outcome: 'never' }) },
    });
    expect(settled.code).toBe(EXIT.refused);
  });
});
