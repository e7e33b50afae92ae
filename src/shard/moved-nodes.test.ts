/** Machines that come back: with another disk at the addresses they had, or with their disk at other addresses. */
import { describe, expect, it } from 'vitest';
import { pb } from '../proto/index.js';
import { marksOf } from './driver/node-marks.js';
import type { PlacementMachine } from './placement-machine.js';
import { DEFAULT_SETTINGS } from './placement-settings.js';
import {
  apply,
  BOOTSTRAP,
  bootstrapped,
  ENVELOPE,
  line,
  MemoryBucket,
  machineOn,
} from './testing/machine.js';

const [DISCONNECTED, DECOMMISSIONING] = [1, 2];
const joinAt = (machine: PlacementMachine, nodeId: string, peer: string, client: string, inPlace = true) => {
  const node = { nodeId, peerAddress: peer, clientAddress: client, joinId: `life of ${nodeId}` };
  return apply(machine, { joinNode: { clusterId: 'c1', node, inPlace } });
};
const silence = (machine: PlacementMachine, nodeId: string) =>
  apply(machine, { markNodes: { marks: [{ nodeId, health: DISCONNECTED }] } }, ENVELOPE.timeMs + 20_000);
const lose = (machine: PlacementMachine, nodeId: string, withoutSpare = true) =>
  apply(machine, { setNodeState: { nodeId, state: DECOMMISSIONING, lost: true, withoutSpare } });

function threeNodes(): PlacementMachine {
  const machine = machineOn(new MemoryBucket());
  apply(machine, { bootstrap: { ...BOOTSTRAP, nodes: BOOTSTRAP.nodes.slice(0, 3) } });
  return machine;
}

describe('a machine that comes back with an empty disk', () => {
  it('may reuse the addresses of its former node once that node is unresponsive', () => {
    const machine = threeNodes();
    const again = () => joinAt(machine, 'n4', '10.0.0.2:7101', '10.0.0.2:7201');
    expect(again()).toMatchObject({
      reason: 'ADDRESS_IN_USE',
      message: expect.stringContaining('railkv node decommission n3 --lost'),
    });
    silence(machine, 'n3');
    expect(joinAt(machine, 'n4', '10.0.0.2:7101', '10.0.0.2:7201', false)).toMatchObject({
      reason: 'ADDRESS_IN_USE',
    });
    expect(again()).toMatchObject({ kind: 'joined', node: { node: 'n4', peerAddress: '10.0.0.2:7101' } });
  });

  it('does not displace a node that has just joined and not reported yet', () => {
    const machine = threeNodes();
    joinAt(machine, 'n4', 'd:1', 'd:2');
    expect(joinAt(machine, 'n5', 'd:1', 'd:3')).toMatchObject({ reason: 'ADDRESS_IN_USE' });
  });

  it('can have the lost node decommissioned from three nodes before a fourth exists', () => {
    const machine = threeNodes();
    expect(lose(machine, 'n3', false)).toMatchObject({ reason: 'NOT_ENOUGH_NODES' });
    expect(lose(machine, 'n3')).toMatchObject({ node: { state: 'decommissioning', health: 'down' } });
    expect(joinAt(machine, 'n4', '10.0.0.2:7101', '10.0.0.2:7201')).toMatchObject({ kind: 'joined' });
  });

  it('leaves lines that are registered meanwhile with one replica on each remaining node', () => {
    const machine = threeNodes();
    lose(machine, 'n3');
    expect(apply(machine, { registerLines: { lines: [line('a')] } })).toMatchObject({ kind: 'registered' });
    const made = machine.view.groupForLine('a');
    expect(made?.replicas.map(({ node }) => node).sort()).toEqual(['n1', 'n2']);
    expect(made?.ackQuorum).toBe(2);
    lose(machine, 'n2');
    expect(apply(machine, { registerLines: { lines: [line('b')] } })).toMatchObject({
      reason: 'NOT_ENOUGH_NODES',
    });
    expect(machine.view.groupForLine('b')).toBeUndefined();
  });
});

describe('a node with new addresses', () => {
  const marks = (machine: PlacementMachine, report: pb.NodeReport.$Properties) => {
    const latestReports = {
      node: (id: string) => (id === 'n2' ? { report: new pb.NodeReport(report), atMs: 0 } : undefined),
    };
    const times = { nowMs: 0, sinceMs: 0, wallMs: ENVELOPE.timeMs };
    return marksOf(machine.view.nodes(), latestReports, DEFAULT_SETTINGS, times);
  };
  const moved = { peerAddress: '10.9.0.1:7101', clientAddress: '10.9.0.1:7201' };

  it('is updated', () => {
    const machine = bootstrapped();
    const found = marks(machine, moved);
    expect(found).toEqual([expect.objectContaining({ nodeId: 'n2', ...moved })]);
    apply(machine, { markNodes: { marks: found } });
    expect(machine.view.node('n2')).toMatchObject({ ...moved, health: 'up', state: 'active' });
    expect(marks(machine, moved)).toEqual([]);
  });

  it('keeps its addresses if it reports none or invalid ones', () => {
    const machine = bootstrapped();
    const { revision } = machine;
    expect(marks(machine, { peerAddress: '' })).toEqual([]);
    apply(machine, { markNodes: { marks: [{ nodeId: 'n2', health: 0, peerAddress: 'a\u0000b' }] } });
    expect(machine.revision).toBe(revision);
  });
});
