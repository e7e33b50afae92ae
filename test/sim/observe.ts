/**
 * Observes a running node without affecting it. Each replica that the node opens reports its applied entries and role changes.
 */
import type { pb } from '../../src/proto/index.js';
import type { NodeCore } from '../../src/server/host/node/node-core.js';
import type { HostedReplica } from '../../src/server/host/replica/hosted-replica.js';
import type { ApplyContext } from '../../src/store/state/state-machine.js';
import { entryHash } from './entry-hash.js';
import type { SimEvent } from './world.js';

export interface Observer {
  /** Whether the observed process still runs. Anything that it does after it was killed is ignored. */
  readonly alive: () => boolean;
  readonly emit: (event: SimEvent) => void;
  /** Called just before an entry is applied. The simulator may kill the process at this point. */
  readonly applying: () => void;
}

interface Applies {
  readonly splitOrdered?: pb.SplitOrder.$Properties | undefined;
  apply(context: ApplyContext, data: Uint8Array): readonly unknown[];
}

interface Splitting {
  splitDone(): void;
}

/** Observes the node's recovered replicas and those that it opens later. Call it before the node runs. */
export function observe(node: string, core: NodeCore, observer: Observer): void {
  const { host, registry } = core;
  for (const replica of host.replicas()) observeReplica(node, replica, observer);
  const add = host.add.bind(host);
  host.add = (replica) => {
    observeReplica(node, replica, observer);
    add(replica);
  };
  const halted = registry.halted.bind(registry);
  registry.halted = (replica, reason) => {
    if (observer.alive()) observer.emit({ kind: 'halted', node, group: replica.group, reason });
    halted(replica, reason);
  };
}

function observeReplica(node: string, replica: HostedReplica, observer: Observer): void {
  const { group, id } = replica;
  observer.emit({
    kind: 'opened',
    node,
    group,
    replica: id,
    applied: replica.applied.index,
    configuration: replica.meta.configuration,
    range: replica.meta.range,
  });
  observeMachine(node, replica, observer);
  // After a split the replica continues with a new state machine, which must be observed too.
  const splitting = replica as HostedReplica & Splitting;
  const splitDone = splitting.splitDone.bind(replica);
  splitting.splitDone = () => {
    splitDone();
    observeMachine(node, replica, observer);
  };
  let { role, leader } = replica;
  let term = replica.raft.term;
  const pump = replica.pump.bind(replica);
  replica.pump = () => {
    pump();
    if (!observer.alive() || replica.closed) return;
    if (role === replica.role && leader === replica.leader && term === replica.raft.term) return;
    ({ role, leader } = replica);
    term = replica.raft.term;
    observer.emit({ kind: 'role', node, group, replica: id, role, term, leader });
  };
}

/** Returns the split key and child group if the entry just applied splits the group. An outdated split command splits nothing. */
function splitOf({ splitOrdered: order }: Applies): { key: Uint8Array; child: number } | undefined {
  if (order === undefined) return undefined;
  return { key: Uint8Array.from(order.key ?? []), child: order.child ?? 0 };
}

function observeMachine(node: string, replica: HostedReplica, observer: Observer): void {
  const { group, id } = replica;
  const machine = replica.machine as unknown as Applies;
  const apply = machine.apply.bind(machine);
  machine.apply = (context, data) => {
    observer.applying();
    const answers = apply({ ...context, needsAnswers: true }, data);
    if (observer.alive()) {
      const { index, term } = context;
      const hash = entryHash({ term, type: 'normal', data });
      const split = splitOf(machine);
      observer.emit({
        kind: 'applied',
        node,
        group,
        replica: id,
        index,
        term,
        hash,
        data,
        answers,
        ...(split && { split }),
      });
    }
    return answers;
  };
}
