/**
 * Publishes each call of the SDK on a tracing channel of `node:diagnostics_channel`. Instrumentation of gRPC cannot show these
 * calls, because they share streams.
 */

import { tracingChannel } from 'node:diagnostics_channel';
import type { RailkvClient } from '../api.js';
import type { Call } from '../arguments/guard.js';

/** The name to pass to `tracingChannel`. */
export const TRACING_CHANNEL = 'railkv';

/**
 * The message of all events of one call. `start` is its first event and `asyncEnd` its last. A call that returns an iterator, such
 * as `kv.scan`, ends when the iteration ends.
 */
export interface TracedCall {
  /** The name of the call, such as `kv.put`. */
  readonly operation: string;
  /** The call's arguments. They can contain personal data and secrets, so record only those that you need. */
  readonly args: readonly unknown[];
  /** What the call resolved with, from `asyncStart` on. */
  result?: unknown;
  /** What the call failed with, from `error` on. */
  error?: unknown;
}

const { start, end, asyncStart, asyncEnd, error } = tracingChannel<TracedCall>(TRACING_CHANNEL);
const CHANNELS = [start, end, asyncStart, asyncEnd, error];

/**
 * Only the application's own calls are published, and not those that the SDK makes for them, such as the renewals of a lock.
 * @param wrap Wraps each call, so that its errors are published too.
 * @internal
 */
export function traced(client: RailkvClient, wrap: Wrap = (_, call) => call): RailkvClient {
  const areas = Object.entries(client).filter(([, area]) => typeof area === 'object');
  return {
    ...client,
    ...Object.fromEntries(areas.map(([name, area]) => [name, tracedArea(name, area, wrap)])),
  };
}

/** @internal */
export type Wrap = (operation: string, call: Call) => Call;

function tracedArea(areaName: string, area: object, wrap: Wrap): object {
  const wrappers = new WeakMap<object, Call>();
  return new Proxy(area, {
    get(_, name) {
      const method: unknown = Reflect.get(area, name);
      if (typeof method !== 'function' || typeof name !== 'string' || name in Object.prototype) return method;
      return wrappers.getOrInsertComputed(method, () => {
        const operation = `${areaName}.${name}`;
        const call = wrap(operation, method.bind(area));
        return (...args) =>
          CHANNELS.some(({ hasSubscribers }) => hasSubscribers)
            ? publish({ operation, args }, () => call(...args))
            : call(...args);
      });
    },
  });
}

function publish(call: TracedCall, run: () => unknown): unknown {
  let isPending = false;
  try {
    return start.runStores(call, () => {
      try {
        const result = run();
        isPending = result instanceof Promise || isAsyncIterable(result);
        if (result instanceof Promise) return untilSettled(call, result);
        if (isAsyncIterable(result)) return untilIterated(call, result);
        call.result = result;
        return result;
      } catch (thrown) {
        throw failed(call, thrown);
      } finally {
        end.publish(call);
      }
    });
  } finally {
    if (!isPending) finished(call);
  }
}

const isAsyncIterable = (value: unknown): value is AsyncIterable<unknown> =>
  typeof value === 'object' && value !== null && Symbol.asyncIterator in value;

async function untilSettled(call: TracedCall, result: Promise<unknown>): Promise<unknown> {
  try {
    call.result = await result;
    return call.result;
  } catch (thrown) {
    throw failed(call, thrown);
  } finally {
    finished(call);
  }
}

async function* untilIterated(call: TracedCall, items: AsyncIterable<unknown>): AsyncGenerator<unknown> {
  try {
    yield* items;
  } catch (thrown) {
    throw failed(call, thrown);
  } finally {
    finished(call);
  }
}

function failed(call: TracedCall, thrown: unknown): unknown {
  call.error = thrown;
  error.publish(call);
  return thrown;
}

function finished(call: TracedCall): void {
  asyncStart.publish(call);
  asyncEnd.publish(call);
}
