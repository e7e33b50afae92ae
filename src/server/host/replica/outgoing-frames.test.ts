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

it('sends an empty append after a short delay', () => {
  const { sent, timers } = sending();
  expect(sent).toEqual([]);
  for (const run of timers) run();
  expect(sent).toEqual([[COMMIT]]);
});

it('replaces a held-back empty append with the next append', () => {
  const { frames, sender, sent, timers } = sending();
  frames.add(sender, 'n2', APPEND);
  frames.send();
  expect([sent, timers.size]).toEqual([[[APPEND]], 0]);
});

it('keeps holding back the empty append of one group when another group appends', () => {
  const { frames, sender, sent } = sending();
  frames.add({ ...sender, group: 2 }, 'n2', APPEND);
  frames.send();
  frames.sendAll();
  expect(sent).toEqual([[APPEND], [COMMIT]]);
});

it('sends a held-back append before any other message of its replica', () => {
  const { frames, sender, sent } = sending();
  const beat = heartbeat(2, 1, 1, 5, 5, 0);
  frames.add(sender, 'n2', beat);
  frames.send();
  expect(sent).toEqual([[COMMIT, beat]]);
});

it('reports the recipients of a failed frame to the core as unreachable', () => {
  const { frames, sender } = sending(false);
  frames.sendAll();
  expect(sender.raft.reportUnreachable).toHaveBeenCalledExactlyOnceWith(2);
});

it('holds back an empty append for as long as the host requests', () => {
  const after = vi.fn(() => ({ cancel() {} }));
  const frames = new OutgoingFrames({ send: () => true }, { after }, 1_024);
  frames.add(sending().sender, 'n2', COMMIT);
  frames.send(25);
  expect(after).toHaveBeenCalledExactlyOnceWith(25, expect.any(Function));
});
