import { expect, it } from 'vitest';
import { LEVEL_OF } from '../proto/versions.js';
import { apply, bootstrapped, NODES } from './testing/machine.js';

it('new numbers for all groups win over an unrecorded change that is reported after them', () => {
  const machine = bootstrapped();
  const level = LEVEL_OF.intents;
  apply(machine, { raiseLevel: { level, nodes: NODES.map(({ nodeId }) => ({ nodeId: nodeId!, level })) } });
  apply(machine, { setReplication: { replicas: 3, ackQuorum: 2, all: true } });
  const [{ replica, node } = { replica: 0, node: '' }] = machine.view.group(1)!.replicas;
  const replicas = [{ replicaId: replica, nodeId: node }];
  const report = {
    group: 1,
    epoch: { confVersion: 5, rangeVersion: 1 },
    replicas,
    ackQuorum: 1,
    wantedReplicas: 1,
  };
  apply(machine, { reportGroups: { reports: [{ ...report, migrate: true }] } });
  expect(machine.view.group(1)).toMatchObject({
    ackQuorum: 1,
    intent: { wanted: { voters: 3, ackQuorum: 2 } },
  });
});
