/** Tests which parts of group 0's state a restored cluster gets. */

import { describe, expect, it } from 'vitest';
import { pb } from '../../proto/index.js';
import { NODE_STATES, salesToWire } from '../../proto/placement-names.js';
import { FLOOR_LEVEL } from '../../proto/versions.js';
import type { PlacedGroup } from '../../shard/descriptor.js';
import { requestFromWire, requestToWire, wantedState } from '../../shard/intent.js';
import { PlacementState } from '../../shard/placement-state.js';
import { apply, BOOTSTRAP, line, MemoryBucket, machineOn } from '../../shard/testing/machine.js';
import type { GroupMeta } from '../../store/state/group-meta.js';
import { firstMeta } from '../host/new-group.js';
import { planRestore } from './restore.js';

type Command = Parameters<typeof apply>[1];

interface Scene {
  readonly commands?: readonly Command[];
  readonly level?: number;
  readonly nodes?: typeof BOOTSTRAP.nodes;
  /** The nodes, replicas and ack quorum of the new cluster file. */
  readonly file: readonly [number, number, number];
  /** Changes a group between the snapshot of group 0 and its own. */
  readonly later?: (group: PlacedGroup) => PlacedGroup;
}

/** Saves a cluster of four nodes with the defaults 3 and 2, and plans its restore. */
function restore({
  commands = [],
  level = FLOOR_LEVEL,
  nodes: saved = BOOTSTRAP.nodes,
  file,
  later = (group) => group,
}: Scene) {
  const store = new MemoryBucket();
  const machine = machineOn(store);
  for (const command of [{ bootstrap: { ...BOOTSTRAP, level, nodes: saved } }, ...commands])
    expect(apply(machine, command, 1).kind).not.toBe('refused');
  machine.flush();
  const [count, defaultReplicas, defaultAckQuorum] = file;
  const nodes = Array.from({ length: count }, (_, at) => ({
    nodeId: `new${at}`,
    peerAddress: `new${at}:1`,
    clientAddress: `new${at}:2`,
    labels: {},
    placement: at === 0,
  }));
  const config = { clusterId: 'restored', nodes, defaultReplicas, defaultAckQuorum };
  const metas = machine.view
    .groups()
    .map((group) => firstMeta(later(group), group.replicas[0]!.node) as GroupMeta);
  const plan = planRestore(config, metas, store.rows, { savedMs: 0, restoredMs: 0 });
  const state = PlacementState.fromRows(plan.placementRows);
  const numbers = plan.groups.slice(1).map(({ replicas, ackQuorum }) => `${replicas.length}/${ackQuorum}`);
  return { ...plan, state, numbers };
}

const restoredAfter = (...commands: Command[]): PlacementState =>
  restore({ commands, file: [1, 1, 1] }).state;

describe('the voters and the ack quorum', () => {
  /** Group 1 has 3 voters and an ack quorum of 2, and group 2 has the defaults 4 and 3. */
  const raised = [
    { setReplication: { replicas: 4, ackQuorum: 3 } },
    { registerLines: { lines: [line('coast')] } },
  ];

  it('of a group are kept, and defaults become the stronger of the saved ones and the cluster file', () => {
    expect(restore({ commands: raised, file: [5, 3, 2] })).toMatchObject({
      numbers: ['3/2', '4/3'],
      state: { head: { defaultReplicas: 4, defaultAckQuorum: 3 } },
      weakened: [],
    });
    expect(restore({ commands: raised, file: [5, 5, 2] }).numbers).toEqual(['3/2', '5/3']);
  });

  it('are reduced to a smaller cluster, in which a group still sells without one voter, and such groups are listed', () => {
    expect(restore({ commands: raised, file: [3, 1, 1] })).toMatchObject({
      numbers: ['3/2', '3/2'],
      defaults: { voters: 3, ackQuorum: 2 },
      weakened: [{ group: 2, saved: { voters: 4, ackQuorum: 3 }, restored: { voters: 3, ackQuorum: 2 } }],
    });
    const { weakened } = restore({ commands: raised, file: [1, 1, 1] });
    expect(weakened.map(({ group }) => group)).toEqual([0, 1, 2]);
  });

  it('of group 0 are not reported as weakened if the saved cluster had too few nodes for its wish', () => {
    const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].map((nodeId) => ({
      nodeId,
      peerAddress: `${nodeId}:1`,
      clientAddress: `${nodeId}:2`,
      placement: true,
    }));
    const commands = ['n4', 'n5'].map((nodeId) => ({
      setNodeState: { nodeId, state: NODE_STATES.indexOf('decommissioning') },
    }));
    expect(restore({ nodes, file: [3, 3, 2] }).weakened).toMatchObject([{ group: 0, saved: { voters: 5 } }]);
    expect(restore({ nodes, commands, file: [3, 3, 2] }).weakened).toEqual([]);
  });

  it('of group 0 stay wanted if the cluster file starts it on fewer nodes', () => {
    const { groups } = restore({ file: [3, 3, 2] });
    expect(groups[0]).toMatchObject({ replicas: { length: 1 }, intent: { wanted: { voters: 3 } } });
  });

  it('follow a command that lowers the ack quorum, unless the group has raised it since group 0 was saved', () => {
    const commands = [{ setReplication: { replicas: 3, ackQuorum: 1, all: true } }];
    expect(restore({ commands, file: [3, 1, 1] }).numbers).toEqual(['3/1']);
    const later = (group: PlacedGroup): PlacedGroup =>
      group.group === 1 ? { ...group, ackQuorum: 3 } : group;
    expect(restore({ commands, file: [3, 1, 1], later }).numbers).toEqual(['3/3']);
  });

  it('of a running request count only if the group had carried it out', () => {
    const request = requestToWire({
      ...requestFromWire(
        new pb.GroupRequest({ id: 'lower', group: 1, caller: 'test', text: 'lower', intentVersion: 1 }),
      ),
      steps: [{ kind: 'setAckQuorum', ackQuorum: 1 }],
      wanted: wantedState(3, 1),
      before: wantedState(3, 2),
      epoch: { confVersion: 1, rangeVersion: 1 },
    });
    const scene: Scene = { commands: [{ changeGroup: request }], file: [3, 3, 2] };
    expect(restore(scene).numbers).toEqual(['3/2']);
    const { numbers, groups } = restore({ ...scene, later: (group) => ({ ...group, ackQuorum: 1 }) });
    expect(numbers).toEqual(['3/1']);
    expect(groups[1]?.intent?.requests).toEqual([]);
  });

  it('of a snapshot from before intents become the wanted ones', () => {
    const { groups } = restore({
      level: 21,
      file: [5, 5, 3],
      later: (group) => ({ ...group, ackQuorum: 3 }),
    });
    expect(groups[1]!.intent?.wanted).toMatchObject({ voters: 3, ackQuorum: 3 });
  });
});

it('keeps a waiting room, so that its runs are not sold to all at once', () => {
  const { view } = restoredAfter(
    { setSettings: { settings: { sales: salesToWire('paid') } } },
    { changeRoom: { create: { id: 'spring', date: '2027-02-01', opensMs: 1, endsMs: 9 } } },
  );
  expect(view.rooms).toMatchObject([{ id: 'spring' }]);
});

it('keeps the record of lines with fares, so that their seats are not sold for free', () => {
  const { fares } = restoredAfter(
    { registerLines: { lines: [line('coast')] } },
    { recordFares: { report: { withFares: ['coast'], othersAssumed: true } } },
  );
  expect(fares).toMatchObject({ withFares: new Set(['coast']), othersAssumed: true });
});

it('keeps the preferred zones for leaders', () => {
  const { view } = restoredAfter(
    { registerLines: { lines: [line('coast')] } },
    { setLeaderZone: { zone: 'a' } },
    { setLeaderZone: { line: 'coast', zone: 'b' } },
  );
  expect(Object.fromEntries(view.leaderZones)).toEqual({ '': 'a', coast: 'b' });
});
