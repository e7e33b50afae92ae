import { AsyncLocalStorage } from 'node:async_hooks';
import { tracingChannel } from 'node:diagnostics_channel';
import { expect, onTestFinished, test } from 'vitest';
import { KV } from '../../proto/services.js';
import { testClient } from '../testing/test-client.js';
import { TRACING_CHANNEL, type TracedCall, traced } from './tracing.js';

const channel = tracingChannel<TracedCall, string>(TRACING_CHANNEL);

async function tracedClient() {
  const { railkv, ...rest } = await testClient();
  const events: string[] = [];
  const calls = new Set<TracedCall>();
  const on = (event: string) => (call: TracedCall) => {
    calls.add(call);
    events.push(`${event} ${call.operation}`);
  };
  const [start, end, asyncStart, asyncEnd, error] = ['start', 'end', 'asyncStart', 'asyncEnd', 'error'].map(
    on,
  );
  const handlers = { start: start!, end: end!, asyncStart: asyncStart!, asyncEnd: asyncEnd!, error: error! };
  channel.subscribe(handlers);
  onTestFinished(() => void channel.unsubscribe(handlers));
  return { ...rest, kv: traced(railkv).kv, events, calls };
}

test('a call is published once, with its arguments and its result', async () => {
  const { cluster, kv, run, events, calls } = await tracedClient();
  cluster.answer(KV.get, () => ({ found: true, value: Buffer.from('v') }));
  await run(kv.getMany(['a', 'b']));
  expect(events).toEqual([
    'start kv.getMany',
    'end kv.getMany',
    'asyncStart kv.getMany',
    'asyncEnd kv.getMany',
  ]);
  expect([...calls]).toMatchObject([{ args: [['a', 'b']], result: [{ text: 'v' }, { text: 'v' }] }]);
});

test('a failure is published before the call ends, and still reaches the caller', async () => {
  const { kv, run, events, calls } = await tracedClient();
  await expect(run(kv.deletePrefix(''))).rejects.toMatchObject({ reason: 'INVALID_REQUEST' });
  expect(events.map((event) => event.split(' ')[0])).toEqual([
    'start',
    'end',
    'error',
    'asyncStart',
    'asyncEnd',
  ]);
  expect([...calls]).toMatchObject([{ error: { reason: 'INVALID_REQUEST' } }]);
});

test('an iteration ends when its consumer leaves it', async () => {
  const { cluster, kv, run, events } = await tracedClient();
  cluster.answer(KV.scan, () => ({ pairs: [{ key: 'a' }, { key: 'b' }] }));
  const pairs = kv.scan()[Symbol.asyncIterator]();
  await run(pairs.next());
  expect(events).not.toContain('asyncEnd kv.scan');
  await pairs.return?.();
  expect(events.at(-1)).toBe('asyncEnd kv.scan');
});

test('a store that is bound to the channel is active during the call', async () => {
  const { kv, run } = await tracedClient();
  const store = new AsyncLocalStorage<string>();
  channel.start.bindStore(store, ({ operation }) => operation);
  onTestFinished(() => {
    channel.start.unbindStore(store);
    // An enabled store slows down every promise of the later test files in this process.
    store.disable();
  });
  let active: string | undefined;
  const options = {
    get timeoutMs() {
      active = store.getStore();
      return -1;
    },
  };
  await expect(run(kv.get('a', options))).rejects.toThrow('timeoutMs');
  expect(active).toBe('kv.get');
});
