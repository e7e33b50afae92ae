import { expect, it, vi } from 'vitest';
import { app, heartbeat } from '../../../raft/outgoing.js';
import { OutgoingFrames } from './outgoing-frames.js';
import { decodeMessage } from './raft-codec.js';

const ENTRY = { term: 1, index: 6, type: 'normal', data: Uint8Array.of(1) } as const;
const COMMIT = app(2, 1, 1, 5, 1, [], 5);
const APPEND = app(2, 1, 1, 5, 1, [ENTRY], 5);

function sending(isOpen = true) {
  const sent: unknown[] = [];
  const timers = new Set<() => void>();
  const frames = new OutgoingFrames(
    {
      send: (_, { messages }) => {
        sent.push(messages?.map(({ message }) => decodeMessage(message ?? {})));
        return isOpen;
      },
    },
    {
      after: (_, run) => {
        timers.add(run);
        return { cancel: () => void timers.delete(run) };
      },
    },
    1_024,
  );
  const sender = {
    group: 1,
    closed: false,
    raft: { reportUnreachable: vi.fn(), commit: 5, appliedIndex: 5 },
  };
  frames.add(sender, 'n2', COMMIT);
  frames.send();
  return { frames, sender, sent, timers };
}

it('tells a commit a moment later', () => {
  const { sent, timers } = sending();
  expect(sent).toEqual([]);
  for (const run of timers) run();
  expect(sent).toEqual([[COMMIT]]);
});

it('sends the next append in its place', () => {
  const { frames, sender, sent, timers } = sending();
  frames.add(sender, 'n2', APPEND);
  frames.send();
  expect([sent, timers.size]).toEqual([[[APPEND]], 0]);
});

it('keeps it for a group beside the append of another', () => {
  const { frames, sender, sent } = sending();
  frames.add({ ...sender, group: 2 }, 'n2', APPEND);
  frames.send();
  frames.sendAll();
  expect(sent).toEqual([[APPEND], [COMMIT]]);
});

it('lets no other message overtake it', () => {
  const { frames, sender, sent } = sending();
  const beat = heartbeat(2, 1, 1, 5, 5, 0);
  frames.add(sender, 'n2', beat);
  frames.send();
  expect(sent).toEqual([[COMMIT, beat]]);
});

it('tells the core whom a frame did not reach', () => {
  const { frames, sender } = sending(false);
  frames.sendAll();
  expect(sender.raft.reportUnreachable).toHaveBeenCalledExactlyOnceWith(2);
});

it('keeps it for as long as the host asks', () => {
  const after = vi.fn(() => ({ cancel() {} }));
  const frames = new OutgoingFrames({ send: () => true }, { after }, 1_024);
  frames.add(sending().sender, 'n2', COMMIT);
  frames.send(25);
  expect(after).toHaveBeenCalledExactlyOnceWith(25, expect.any(Function));
});
