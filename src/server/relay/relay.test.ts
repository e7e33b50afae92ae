import { expect, it } from 'vitest';
import { until } from '../../../test/until.js';
import { silentLogger } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { Caller } from '../../proto/principal.js';
import { ADMIN, AUDIT, CLIENT_SERVICES, TICKETS } from '../../proto/services.js';
import type { Services } from '../node-api.js';
import { NO_MESSAGE } from './call-messages.js';
import { serverStream } from './method-shapes.js';
import { methodsOf } from './methods.js';
import { Relay } from './relay.js';
import { type RelayedMethod, type ServedCall, serveRelayedCalls } from './relayed-calls.js';
import { mailboxes } from './testing.js';

const CONTEXT = { path: 'the one', caller: { id: 'alice', role: 'buyer' }, deadlineMs: 7 } as const;

function relayOf(method: RelayedMethod): Relay {
  const [listener, node] = mailboxes();
  serveRelayedCalls(node, new Map([[CONTEXT.path, method]]), silentLogger);
  return new Relay(listener);
}

const caughtUp = (relay: Relay): Promise<void> => new Promise((done) => relay.caughtUp(() => done()));

it('has a method for every client RPC except QueryStream, whose queries are relayed individually, and Audit/Record, which the listener serves', () => {
  const paths = Object.values(CLIENT_SERVICES).flatMap((methods) =>
    Object.values(methods).map(({ path }) => path),
  );
  const served = methodsOf({} as Services, () => {});
  expect(paths.filter((path) => !served.has(path))).toEqual([TICKETS.queryStream.path, AUDIT.record.path]);
});

it('passes on every field of the caller, because a cluster without TLS stores the seller only of a claimed one', async () => {
  const caller: Required<Caller> = { id: 'orders', role: 'operator', prefixes: ['a/'], isClaimed: true };
  const callers: Caller[] = [];
  const relay = relayOf((call) => {
    callers.push(call.caller);
    call.done();
  });
  await relay.unary({ ...CONTEXT, caller }, NO_MESSAGE);
  expect(callers).toEqual([caller]);
});

it('passes on a RailkvError in full, and hides the details of an internal error', async () => {
  const details = { metadata: { leader_node: 'n2' }, retryAfterMs: 5, routes: [{ group: 3 }] };
  const relay = relayOf((_, request) => {
    throw request.length === 0 ? new RailkvError('EPOCH_STALE', 'split', details) : new Error('secret');
  });
  await expect(relay.unary(CONTEXT, NO_MESSAGE)).rejects.toMatchObject({ reason: 'EPOCH_STALE', ...details });
  await expect(relay.unary(CONTEXT, Buffer.of(1))).rejects.toMatchObject({
    reason: 'INTERNAL',
    message: expect.not.stringContaining('secret'),
  });
});

it('never delivers messages of an ended call to a later call with the same id', async () => {
  const calls: ServedCall[] = [];
  const relay = relayOf((call) => {
    calls.push(call);
    call.listen({ more: (request) => call.done(request), cancel: () => call.done() });
  });
  let isDone = false;
  const first = relay.stream(CONTEXT, NO_MESSAGE, { done: () => (isDone = true), failed() {} });
  first.cancel();
  await until(() => isDone);
  const second = relay.unary(CONTEXT, NO_MESSAGE);
  first.more(Buffer.from('late'));
  first.cancel();
  await caughtUp(relay);
  calls[0]?.done(Buffer.from('of the first'));
  calls[1]?.done(Buffer.from('of the second'));
  expect(String(await second)).toBe('of the second');
});

it('produces a scan at its reader’s pace, and releases it when the reader disconnects', async () => {
  const scan = { made: 0, isFreed: false };
  const [, method] = serverStream(ADMIN.scanReplica, async function* () {
    try {
      for (scan.made = 1; ; scan.made += 1) yield {};
    } finally {
      scan.isFreed = true;
    }
  });
  const relay = relayOf(method);
  let read = 0;
  for await (const _ of relay.serverStream(CONTEXT, NO_MESSAGE)) {
    read += 1;
    await caughtUp(relay);
    expect(scan.made).toBe(read);
    if (read === 3) break;
  }
  await caughtUp(relay);
  expect(scan).toEqual({ made: 3, isFreed: true });
});
