import { expect, it } from 'vitest';
import { trainKey } from '../../../proto/keys.js';
import { PROMPT_HOOKS } from '../../../store/memory/faults.js';
import type { GroupState } from '../../../store/state/group-state.js';
import {
  append,
  entries,
  hard,
  metaOf,
  newDisk,
  newGroup,
  openNode,
  testEnv,
} from '../../../store/testing/world.js';
import type { SnapshotInstalls } from '../state/snapshot-installs.js';
import { Membership, type MembershipNode } from './membership.js';

it('a replica that a split is creating right now gets no tombstone', async () => {
  const env = testEnv();
  const disk = await newDisk();
  const store = await openNode(disk, env);
  const whole = metaOf(2, 'jinghu');
  const parent = await newGroup(store, whole);
  await append(store, 2, entries(2, 9, 1), hard(1, 1, 9));
  const node = {
    env,
    host: { get: () => undefined },
    damaged: new Map(),
  } as unknown as MembershipNode;
  const installs = { isInstalling: () => false } as unknown as SnapshotInstalls;
  const membership = new Membership(node, store, installs, { send: () => true }, { isCreating: () => false });

  let told = false;
  disk.hooks = {
    ...PROMPT_HOOKS,
    schedule: (operation, complete) => {
      if (!told && operation.kind === 'write' && operation.target === 'state') {
        told = true;
        membership.onRemovalNotices([{ group: 3, replicaId: 1 }]);
      }
      PROMPT_HOOKS.schedule(operation, complete);
    },
  };
  const at = trainKey('jinghu', 'G5');
  const epoch = { confVersion: 1, rangeVersion: 2 };
  let born: GroupState | undefined;
  const splitting = store.splitGroup(parent, {
    parent: { range: { start: whole.range.start, end: at }, epoch },
    child: metaOf(3, 'jinghu', { range: { start: at, end: whole.range.end }, epoch }),
    rows: [],
    applied: { index: 8, term: 1 },
  });
  void splitting.then((child) => {
    born = child;
  });
  for (let turn = 0; turn < 2_000; turn += 1) await Promise.resolve();
  expect(told).toBe(true);
  expect(env.fatals).toEqual([]);
  expect(born?.group).toBe(3);
  expect(store.state.has(3)).toBe(true);
  expect(store.leastReplica(3)).toBe(0);
  await membership.stop();
  await store.close();
});
