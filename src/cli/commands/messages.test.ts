import { describe, expect, it } from 'vitest';
import type { OrderMessage } from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { runWith } from '../testing/fakes.js';

const REF = 'jinghu/G1/2026-12-01/o1';
const GIVEN_UP: OrderMessage = {
  id: `${REF}#2`,
  reference: REF,
  buyer: 'alice',
  revision: 2,
  kind: 'sold',
  state: 'given up',
  failure: 'webhook: it answered 500',
  atMs: Date.parse('2026-11-30T01:00:00+00:00'),
};

describe('messages', () => {
  it('that were given up are listed, with the way to send one again', async () => {
    const asked: unknown[] = [];
    const messages = {
      list: async (options?: object) => {
        asked.push(options);
        return [GIVEN_UP];
      },
    };
    const ran = await runWith(['messages'], { messages });
    expect(ran.stdout).toContain(
      `2026-11-30 01:00  alice  sold     given up  ${REF}#2  webhook: it answered 500`,
    );
    expect(ran.stderr).toBe(`1 message given up\n next: railkv messages resend '${REF}#2' --buyer alice\n`);
    await runWith(['messages', REF, '--buyer', 'alice', '--limit', '5'], { messages });
    expect(asked).toEqual([{ limit: 100 }, { limit: 5, buyer: 'alice', reference: REF }]);
    const json = await runWith(['messages', '-o', 'json'], { messages });
    expect(JSON.parse(json.stdout)).toEqual({
      messages: [expect.objectContaining({ id: `${REF}#2`, at: '2026-11-30T01:00:00+00:00' })],
    });
  });

  it('that wait for a mail server are listed too', async () => {
    const waiting: OrderMessage = {
      ...GIVEN_UP,
      state: 'waiting',
      failure: 'the services have no mail server',
    };
    const ran = await runWith(['messages'], { messages: { list: async () => [waiting] } });
    expect(ran.stdout).toContain(`waiting  ${REF}#2  the services have no mail server`);
    expect(ran.stderr).toMatch(
      /^0 messages given up, 1 waiting: the services have no mail server\n next: configure a mail server/,
    );
  });

  it('reject an invalid reference or limit before connecting', async () => {
    for (const args of [['o1'], ['--limit', '0'], ['--limit', '1001']])
      expect(await runWith(['messages', ...args])).toMatchObject({
        code: EXIT.usage,
        connectedWith: undefined,
      });
  });

  it('that were given up are all resent, and those that fail again are listed', async () => {
    const messages = {
      async *resendGivenUp(): AsyncGenerator<OrderMessage> {
        yield { ...GIVEN_UP, id: `${REF}#1`, state: 'told' };
        yield GIVEN_UP;
      },
    };
    const ledger = { listOutbox: async () => ({ orders: [], waiting: 0, givenUp: 1 }) };
    expect(await runWith(['messages', 'resend', '--all'], { messages, ledger })).toMatchObject({
      code: EXIT.refused,
      stdout: `not notified  ${REF}#2  webhook: it answered 500\n1 message delivered, 1 not delivered\n`,
    });
    for (const args of [[], ['--all', `${REF}#2`], ['--all', '--buyer', 'alice']])
      expect(await runWith(['messages', 'resend', ...args])).toMatchObject({ code: EXIT.usage });
  });

  it('are sent again by hand, and that says whether they arrived', async () => {
    let state: OrderMessage['state'] = 'told';
    const asked: unknown[] = [];
    const resend = async (id: string, options?: object) => {
      asked.push([id, options]);
      return { ...GIVEN_UP, state };
    };
    const messages = { resend };
    const args = ['messages', 'resend', `${REF}#2`, '--buyer', 'alice'];
    expect(await runWith(args, { messages })).toMatchObject({
      code: EXIT.ok,
      stdout: `notified  ${REF}#2\n`,
    });
    expect(asked).toEqual([[`${REF}#2`, { buyer: 'alice' }]]);
    state = 'given up';
    expect(await runWith(['messages', 'resend', `${REF}#2`], { messages })).toMatchObject({
      code: EXIT.refused,
      stdout: `not notified  ${REF}#2  webhook: it answered 500\n`,
    });
  });
});
