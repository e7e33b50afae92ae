import { Writable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ServerWritableStream } from '@grpc/grpc-js';
import { expect, it } from 'vitest';
import { writeAll } from './method-handlers.js';

/** Streams endless messages to a reader that takes them only when the test says so. */
function stalled(messageBytes: number) {
  const state = { produced: 0, isReleased: false, take: (): void => {} };
  const call = new Writable({
    objectMode: true,
    write(_message, _encoding, done) {
      state.take = done;
    },
  });
  function* messages(): Generator<Buffer> {
    try {
      for (;;) {
        state.produced += 1;
        yield Buffer.alloc(messageBytes);
      }
    } finally {
      state.isReleased = true;
    }
  }
  const ended = writeAll(call as ServerWritableStream<Buffer, Buffer>, messages(), (bytes) => bytes, 1_000);
  return { state, call, ended };
}

it('a slow reader holds one large message, and its producer is released when it leaves', async () => {
  const { state, call, ended } = stalled(1_000);
  await nextTurn();
  expect(state.produced).toBe(1);
  state.take();
  await nextTurn();
  expect(state.produced).toBe(2);
  call.destroy();
  await ended;
  expect(state.isReleased).toBe(true);
});

it('a slow reader holds as many small messages as the stream buffers', async () => {
  const { state, call } = stalled(1);
  await nextTurn();
  expect(state.produced).toBe(call.writableHighWaterMark);
});
