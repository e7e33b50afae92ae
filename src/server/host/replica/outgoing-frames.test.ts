import { expect, it, vi } from 'vitest';
import { app } from '../../../raft/outgoing.js';
import { OutgoingFrames } from './outgoing-frames.js';

const APPEND = app(2, 1, 1, 5, 1, [{ term: 1, index: 6, type: 'normal', data: new Uint8Array(400) }], 5);

function send(groups: number[], isOpen = true) {
  const sent: unknown[] = [];
  const frames = new OutgoingFrames(
    { send: (_, { messages }) => sent.push(messages?.map(({ group }) => group)) > 0 && isOpen },
    1_024,
  );
  const raft = { reportUnreachable: vi.fn(), commit: 5, appliedIndex: 5 };
  for (const group of groups) frames.add({ group, closed: false, raft }, 'n2', APPEND);
  frames.send();
  return { sent, raft };
}

it('puts the messages of all groups into one frame until it is full', () => {
  expect(send([1, 2, 3, 4]).sent).toEqual([[1, 2, 3], [4]]);
});

it('reports the recipients of a failed frame to the core as unreachable', () => {
  expect(send([1], false).raft.reportUnreachable).toHaveBeenCalledExactlyOnceWith(2);
});
