import { expect, it } from 'vitest';
import type { StatedCondition } from './node-condition.js';
import { sellsWithout } from './selling-quorum.js';

const VOTERS = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Whether a group with an ack quorum of 3 sells after its leader n2 has crashed, while n1 and n5 do not reach each other. */
function sellsAfterCrash(lagging: readonly string[]): boolean {
  const cluster = {
    running: VOTERS,
    conditionOf: (): StatedCondition | undefined => undefined,
    isCut: (a: string, b: string) => [a, b].sort().join() === 'n1,n5',
  };
  return sellsWithout(cluster, { voters: VOTERS, ackQuorum: 3, leader: 'n2', halted: [], lagging }, ['n2']);
}

it("a lagging voter's vote can elect a leader that reaches too few voters for a sale", () => {
  expect([sellsAfterCrash([]), sellsAfterCrash(['n3'])]).toEqual([true, false]);
});
