import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { nothingTaken, takenInTurns, withBackpressure } from './backpressure.js';
import type { MessageBatch, Port } from './mailbox.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const MIB = 2 ** 20;
const batch = (byteLength: number): MessageBatch => ({ items: [], bytes: { byteLength } as ArrayBuffer });

/** Runs both sides in one thread. The node receives posted batches when the test asks, and while the listener waits. */
function threads() {
  const [events, taken] = [new EventEmitter(), nothingTaken()];
  const posted: MessageBatch[] = [];
  const opened: MessageBatch[] = [];
  const port: Port = {
    postMessage: (each) => posted.push(each),
    on: (event, take) => events.on(event, take),
  };
  takenInTurns(port, taken).on('message', (each) => opened.push(each));
  const deliver = (): void => {
    for (const each of posted.splice(0)) events.emit('message', each);
  };
  const wait = vi.spyOn(Atomics, 'wait').mockImplementation(() => {
    deliver();
    vi.advanceTimersByTime(0);
    return 'ok';
  });
  return { listener: withBackpressure(port, taken), deliver, opened, wait };
}

it('lets the listener continue while the node keeps up, even after the count has wrapped', () => {
  const { listener, deliver, wait } = threads();
  for (let i = 0; i < 300; i += 1) {
    listener.postMessage(batch(30 * MIB));
    deliver();
    vi.advanceTimersByTime(1_000);
  }
  expect(wait).not.toHaveBeenCalled();
  listener.postMessage(batch(33 * MIB));
  expect(wait).toHaveBeenCalled();
});

it('blocks the listener of a hung node, even without calls', () => {
  const { wait } = threads();
  vi.advanceTimersByTime(1_999);
  expect(wait).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(wait).toHaveBeenCalled();
});

it('delivers a flood of messages in order over several event loop turns', () => {
  const { listener, deliver, opened } = threads();
  const flood = Array.from({ length: 20 }, (_, i) => batch(65_536 + i));
  for (const each of flood) listener.postMessage(each);
  deliver();
  expect(opened).toHaveLength(4);
  vi.advanceTimersByTime(10);
  expect(opened).toEqual(flood);
});
