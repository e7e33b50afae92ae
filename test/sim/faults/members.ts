/**
 * Changes of members, ack quorums and leaders, concurrently with other faults. A change counts as injected when a leader accepts
 * it. If it is refused before that, a new one is drawn for the group's current state.
 */

import type { GroupChange } from '../../../src/client/admin/change-group-types.js';
import { pb } from '../../../src/proto/index.js';
import { type Carriers, ChangeDrawer } from '../members.js';
import { SILENT } from '../operator.js';
import { type Begin, type FaultContext, NOTHING_TO_UNDO } from './fault.js';

const DRAW_AGAIN_MS = 400;
/** The fraction of changes whose administrator does not wait for the end. */
const LEAVES = 0.35;

type Draw = (drawer: ChangeDrawer, now: Carriers) => GroupChange[] | undefined;

export interface Wanted {
  readonly group: number;
  readonly changes: readonly GroupChange[];
}

function drawerOf({ cluster, random, sparesDisks }: FaultContext): ChangeDrawer {
  return new ChangeDrawer(cluster, random, sparesDisks);
}

const wanted = (context: FaultContext, draw: Draw, now: Carriers | undefined): Wanted | undefined => {
  const changes = now && draw(drawerOf(context), now);
  return now && changes && { group: now.group, changes };
};

/**
 * Asks the simulated administrator to make a change.
 * @param draw draws a change for the groups' current state. It is called again after each rejection, until a change is accepted.
 * @param taken called when a change is accepted
 * @returns false if no change is possible at present
 */
export function attempt(
  context: FaultContext,
  draw: () => Wanted | undefined,
  now: Wanted | undefined = draw(),
  taken: (group: number) => void = () => undefined,
): boolean {
  const { operator, cluster, keeper } = context;
  if (now === undefined) return false;
  const { group, changes } = now;
  // Each removal leaves enough voters to lose a disk, but two concurrent removals may not.
  if (context.sparesDisks && operator.overlapsRemoval(group, changes)) return false;
  let struck = false;
  const watcher = {
    leaves: context.random.chance(LEAVES),
    stillWanted: (change: GroupChange) => drawerOf(context).sparesEnough(group, change),
    begun: (what: string) => {
      if (!struck) {
        context.tell(what);
        taken(group);
      } else context.prepared(`${what}: taken up`);
      struck = true;
    },
    ended: (what: string, refused: Error | undefined) =>
      context.prepared(`${what}: ${refused === undefined ? 'acknowledged' : `refused: ${refused.message}`}`),
  };
  void operator.carryOut(group, changes, watcher).then(() => {
    if (!struck) again();
  });
  const again = (): void => {
    cluster.time.at(cluster.time.nowMs + DRAW_AGAIN_MS, () => {
      if (!keeper.over && !attempt(context, draw, draw(), taken)) again();
    });
  };
  return true;
}

const anew = (context: FaultContext, draw: Draw) => (): Wanted | undefined =>
  wanted(context, draw, drawerOf(context).pickGroup());

const change =
  (draw: Draw): Begin =>
  (context) =>
    attempt(context, anew(context, draw)) ? NOTHING_TO_UNDO : undefined;

export const addReplica = change((drawer, now) => drawer.add(now));
export const addLearner = change((drawer, now) => drawer.addLearner(now));
export const removeReplica = change((drawer, now) => drawer.remove(now));
export const moveReplica = change((drawer, now) => drawer.move(now));
export const ackQuorum = change((drawer, now) => drawer.ackQuorum(now));
export const transfer = change((drawer, now) => drawer.transfer(now));

const ANY: readonly Draw[] = [
  (drawer, now) => drawer.add(now),
  (drawer, now) => drawer.remove(now),
  (drawer, now) => drawer.move(now),
  (drawer, now) => drawer.ackQuorum(now),
];

/** Two administrators change the same group concurrently, unaware of each other. */
export const twoChanges: Begin = (context) => {
  const now = drawerOf(context).pickGroup();
  const [one, other] = [context.random.pick(ANY), context.random.pick(ANY)];
  const begun = [one, other].map((draw) => attempt(context, anew(context, draw), wanted(context, draw, now)));
  return begun.includes(true) ? NOTHING_TO_UNDO : undefined;
};

const ASK_AGAIN_MS = 200;

/** A leader is cut off from all other nodes, and is then asked to remove them from its group. */
export const island: Begin = (context) => {
  const { cluster, random } = context;
  const drawer = drawerOf(context);
  const now = drawer.pickGroup();
  const leader = now && cluster.leaderOf(now.group);
  if (now === undefined || leader === undefined || leader.paused) return undefined;
  if (now.voters.length < 2) {
    void context.operator.carryOut(now.group, drawer.add(now) ?? [], SILENT);
    return undefined;
  }
  const { life } = leader;
  const others = cluster.nodes.map(({ id }) => id).filter((id) => id !== leader.id);
  const { network } = cluster;
  for (const other of others) {
    network.cutOneWay(leader.id, other);
    network.cutOneWay(other, leader.id);
  }
  context.tell(`${leader.id} leads group ${now.group}, alone, and is told to remove all others`);
  // The outcomes of these requests are never learned, so they stay open in the record.
  for (const node of now.voters.filter((id) => id !== leader.id))
    context.operator.record.open(now.group, { kind: 'removeReplica', node, ackQuorum: 1 });
  let over = false;
  const ask = (): void => {
    if (over || context.keeper.over || leader.life !== life || !leader.up || leader.paused) return;
    const nodeId = random.pick(now.voters.filter((id) => id !== leader.id));
    leader.services.admin
      .changeGroup(
        { id: 'operator', role: 'operator' },
        new pb.ChangeGroupRequest({ group: now.group, removeReplica: { nodeId }, ackQuorum: 1 }),
        Number.POSITIVE_INFINITY,
      )
      .catch(() => undefined);
    cluster.time.at(cluster.time.nowMs + ASK_AGAIN_MS, ask);
  };
  ask();
  return () => {
    over = true;
    for (const other of others) {
      network.mend(leader.id, other);
      network.mend(other, leader.id);
    }
  };
};
