import { expect, it } from 'vitest';
import { ApplyTurn, DEFERRED_MAX, TURN_TICKS } from './apply-turn.js';

function behindItsTurn(phase: number): ApplyTurn {
  const turn = new ApplyTurn(phase);
  turn.allApplied();
  return turn;
}

it('a turn comes early when the limit of deferred bytes is reached', () => {
  const turn = behindItsTurn(0);
  const half = { type: 'normal', term: 1, index: 1, data: new Uint8Array(DEFERRED_MAX.bytes / 2) } as const;
  turn.committed(half);
  expect(turn.isDue).toBe(false);
  turn.committed(half);
  expect(turn.isDue).toBe(true);
});

it('adjacent phases have their turns at different ticks', () => {
  const ticksOf = (phase: number): number => {
    const turn = behindItsTurn(phase);
    let ticks = 0;
    for (; !turn.isDue; ticks += 1) turn.tick();
    return ticks;
  };
  const phases = Array.from({ length: TURN_TICKS }, (_, at) => 40 + at);
  expect(phases.map(ticksOf).sort()).toEqual([1, 2, 3, 4, 5]);
});
