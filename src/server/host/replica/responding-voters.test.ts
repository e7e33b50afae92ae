import { expect, it } from 'vitest';
import { FIT } from '../peers/node-condition.js';
import { canCommit } from './responding-voters.js';

it.each([
  { voters: [1], outgoing: [], ackQuorum: 1, running: [1], commits: true },
  { voters: [1, 2], outgoing: [], ackQuorum: 2, running: [1], commits: false },
  { voters: [1, 2, 3], outgoing: [], ackQuorum: 3, running: [1, 3], commits: true },
  { voters: [1, 2, 3], outgoing: [1, 2], ackQuorum: 2, running: [1, 2], commits: true },
  { voters: [1, 2, 3], outgoing: [1, 2], ackQuorum: 2, running: [1, 3], commits: false },
  { voters: [1, 2], outgoing: [1, 2, 3], ackQuorum: 2, running: [1, 3], commits: false },
])(
  'voters $voters and outgoing voters $outgoing, of which $running run, can commit: $commits',
  ({ voters, outgoing, ackQuorum, running, commits }) => {
    const liveness = { responds: (node: string) => running.includes(Number(node)), conditionOf: () => FIT };
    const leader = {
      group: 0,
      members: new Map([...voters, ...outgoing].map((id) => [id, { node: String(id) }])),
      raft: { configuration: { voters, ackQuorum, votersOutgoing: outgoing, ackQuorumOutgoing: ackQuorum } },
    };
    expect(canCommit(liveness as never, leader as never)).toBe(commits);
  },
);
