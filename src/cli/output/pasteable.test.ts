import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { RailkvError } from '../../client/index.js';
import { FakeTerminal, runWith } from '../testing/fakes.js';
import { sampleOrder } from '../testing/samples.js';

const REF = sampleOrder().reference;
const tickets = { order: () => Promise.resolve(sampleOrder()) };

describe('a suggested command', () => {
  it('names the cluster and the caller that were given', async () => {
    const given = ['--cluster', 'h1:1,h2:1', '--as', 'kiosk 7'];
    const ran = await runWith(['order', REF, ...given], { tickets });
    expect(ran.stderr).toBe(` next: railkv refund --cluster h1:1,h2:1 --as 'kiosk 7' ${REF}\n`);
  });

  it('names the order that was typed, and whose it is', async () => {
    const cancel = () => Promise.reject(new RailkvError('ALREADY_CANCELLED', 'it was cancelled'));
    const { stderr } = await runWith(['cancel', REF, '--buyer', 'alice'], { tickets: { cancel } });
    expect(stderr).toContain(`railkv order ${REF} --buyer alice\n`);
  });

  it.each(['REFERENCE;echo;', 'REFERENCE-1', "x' railkv order ;echo;", '$&$(echo)', "a\n railkv order 'b"])(
    'passes the buyer name %j to the shell as one unchanged word',
    async (buyer) => {
      const cancel = () => Promise.reject(new RailkvError('NOT_A_HOLD', 'it is sold'));
      const given = ['--as', 'kiosk;echo', '--buyer', buyer];
      for (const [typed, suggested] of [
        ['order', 'refund'],
        ['cancel', 'order'],
      ] as const) {
        const { stderr } = await runWith([typed, REF, ...given], { tickets: { ...tickets, cancel } });
        const line = stderr.slice(stderr.indexOf('railkv '));
        const words = execFileSync('bash', ['-c', `railkv() { printf '%s\\0' "$@"; }; ${line}`]).toString();
        expect(words.split('\0')).toEqual([suggested, '--as', 'kiosk;echo', REF, '--buyer', buyer, '']);
      }
    },
  );

  it('keeps an order key that looks like the placeholder', async () => {
    const reference = 'jinghu/G1/2026-12-01/REFERENCE-1';
    const order = () => Promise.resolve(sampleOrder({ reference }));
    const { stderr } = await runWith(['order', reference], { tickets: { order } });
    expect(stderr).toBe(` next: railkv refund ${reference}\n`);
  });

  it('names the buyer for whom a seller acts', async () => {
    const list = () => Promise.resolve({ orders: [], unanswered: [], next: 7 });
    const { stderr } = await runWith(['orders', '--buyer', 'alice'], { orders: { list } });
    expect(stderr).toContain('railkv orders --buyer alice --before 7\n');
  });

  it('is unchanged if no options were typed', async () => {
    expect((await runWith(['order', REF], { tickets })).stderr).toBe(` next: railkv refund ${REF}\n`);
  });

  it('names them after a failure too, for people and for programs', async () => {
    const lines = () => Promise.reject(new RailkvError('NO_LEADER', 'nobody leads'));
    const apis = { tickets: { lines }, cluster: { routes: () => Promise.resolve([]) } };
    const args = ['timetable', 'list', '--cluster', 'h1:1'];
    const next = 'check which nodes are down: railkv status --cluster h1:1; then try again';
    expect((await runWith(args, apis)).stderr).toContain(` next: ${next}\n`);
    const { stdout } = await runWith([...args, '-o', 'json'], apis);
    expect(JSON.parse(stdout)).toMatchObject({ error: { next } });
  });

  it('gets only the options that it accepts', async () => {
    const lines = () => Promise.reject(new RailkvError('UNREACHABLE', 'nobody answers'));
    const apis = { tickets: { lines }, cluster: { routes: () => Promise.resolve([]) } };
    const { stderr } = await runWith(['line', 'list', '--cluster', 'h1:1', '--as', 'me'], apis);
    expect(stderr).toContain('start the cluster (railkv start); if');
  });

  it('that has them already is left alone', async () => {
    async function* scan() {
      yield { key: 'a', value: new Uint8Array(), text: '', revision: 1 };
      yield { key: 'b', value: new Uint8Array(), text: '', revision: 1 };
      await Promise.resolve();
    }
    const args = ['kv', 'scan', '--limit', '1', '--cluster', 'h1:1'];
    const { stderr } = await runWith(args, { kv: { scan } });
    expect(stderr.match(/--cluster h1:1/g)).toHaveLength(1);
  });

  it('is coloured according to standard error, not standard output', async () => {
    const terminal = new FakeTerminal();
    terminal.outIsTty = true;
    expect((await runWith(['order', REF], { tickets }, terminal)).stderr).toBe(
      ` next: railkv refund ${REF}\n`,
    );
  });
});
