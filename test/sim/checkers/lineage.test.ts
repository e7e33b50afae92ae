/** Tests `Lineage` with commands that the wrong group executes after a split. */
import { beforeEach, describe, expect, it } from 'vitest';
import { Lineage } from './lineage.js';
import { buy, cut, entriesOf, type Given, inChild, publish, worldWith } from './sample-log.js';
import { applied, type FakeWorld } from './testing.js';

let world: FakeWorld;

beforeEach(() => {
  world = worldWith((fail) => [new Lineage(fail)]);
});

const log = (...commands: readonly Given[]): string | undefined => world.see(...entriesOf(...commands));

describe('the lineage of a run', () => {
  it('OneOwnerOfAKey: find a command that the parent carries out after a split took its run away', () => {
    log(publish);
    world.see(cut(3));
    expect(world.see(inChild(applied(4, 4, [buy('o1', '1A')])))).toBeUndefined();
    expect(world.see(applied(4, 5, [buy('o2', '1B')]))).toBe('OneOwnerOfAKey');
  });

  it('OneOwnerOfAKey: find a command of a child that its parent has not given the run', () => {
    log(publish);
    expect(world.see(inChild(applied(3, 3, [buy('o1', '1A')])))).toBe('OneOwnerOfAKey');
  });
});
