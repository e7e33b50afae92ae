/** Tests `StateMachineSafety` with replicas that disagree. */
import { describe, expect, it } from 'vitest';
import type { SimEvent } from '../world.js';
import { publish } from './sample-log.js';
import { StateMachineSafety } from './state-machine-safety.js';
import { applied, FakeWorld } from './testing.js';

describe('StateMachineSafety', () => {
  it('finds different entries at one index, different answers, a skipped entry', () => {
    const world = new FakeWorld(new StateMachineSafety());
    const entry = applied(2, 0, [publish]) as Extract<SimEvent, { kind: 'applied' }>;
    expect(world.see(entry, { ...entry, node: 'n2', hash: 99 })).toBe('StateMachineSafety');
    expect(world.see({ ...entry, node: 'n3', answers: [{ refusal: { reason: 'RUN_EXISTS' } }] })).toBe(
      'SameAnswers',
    );
    world.see({ ...entry, index: 3, hash: 3 }, { ...entry, index: 4, hash: 4 });
    const opened = { kind: 'opened', node: 'n2', group: 2, replica: 3, applied: 2 } as unknown as SimEvent;
    expect(world.see(opened, { ...entry, node: 'n2', index: 4, hash: 4 })).toBe('AppliesEveryEntry');
  });
});
