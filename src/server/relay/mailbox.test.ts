import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Mailbox, type MessageBatch } from './mailbox.js';
import { mailboxes } from './testing.js';

interface Letters {
  say(...args: unknown[]): void;
  end(): void;
}

it('delivers all messages in order, with their arguments', async () => {
  const bytes = fc.uint8Array().map((some) => Buffer.from(some));
  const argument = fc.oneof(
    bytes,
    fc.constantFrom(Buffer.from('often the same'), undefined, { a: null }),
    fc.double(),
    fc.string(),
  );
  const items = fc.array(fc.array(argument), { maxLength: 200, size: 'max' });
  const arrive = fc.property(items, async (written) => {
    const [here, there] = mailboxes();
    const write = here.writer<Letters>();
    for (const args of written) write('say', ...args);
    write('end');
    const read: unknown[][] = [];
    await new Promise<void>((end) => there.read<Letters>({ say: (...args) => read.push(args), end }));
    expect(read).toEqual(written);
  });
  await fc.assert(arrive, { seed: 1, numRuns: 30 });
});

it('sends a shared Buffer once, and bounds the size of a batch', async () => {
  const parcels: MessageBatch[] = [];
  const write = new Mailbox({ postMessage: (batch) => parcels.push(batch), on() {} }).writer<Letters>();
  const same = Buffer.alloc(1_000);
  for (let i = 0; i < 50; i += 1) write('say', same);
  await new Promise(setImmediate);
  for (let i = 0; i < 3; i += 1) write('say', Buffer.alloc(100_000));
  await new Promise(setImmediate);
  expect(parcels.map(({ bytes }) => bytes.byteLength)).toEqual([1_000, 100_000, 100_000, 100_000]);
});
