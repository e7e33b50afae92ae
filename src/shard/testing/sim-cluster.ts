/** A model of a cluster for tests and benchmarks. It applies the scheduler's decisions step by step, without running any nodes. */

import { fail } from '../../env/invariant.js';
import type { OperatorStep } from '../../proto/operator-steps.js';
import type { GroupId } from '../../raft/ids.js';
import { decide, ROUND, type RoundLimits, WorkLists } from '../driver/round.js';
import { SchedulerView, type ViewGroup, type ViewNode } from '../driver/scheduler-view.js';
import type { Proposal } from '../driver/verdict.js';
import { DEFAULT_SETTINGS, type PlacementSettings } from '../placement-settings.js';

export const simNode = (node: string, rest: Partial<ViewNode> = {}): ViewNode => ({
  node,
  zone: '',
  host: '',
  state: 'active',
  health: 'up',
  lowOnDisk: false,
  lost: false,
  ...rest,
});

type Member = ViewGroup['members'][number];

export const simMember = (node: string, replica: number, rest: Partial<Member> = {}): Member => ({
  node,
  replica,
  learner: false,
  damaged: false,
  caughtUp: true,
  unreachable: false,
  ...rest,
});

/** Returns a healthy group whose leader is on the first node. */
export function simGroup(group: GroupId, nodes: readonly string[], rest: Partial<ViewGroup> = {}): ViewGroup {
  const members = nodes.map((node, at) => simMember(node, at + 1));
  const [leader = ''] = nodes;
  return {
    group,
    members,
    leader,
    preferred: leader,
    leaderZone: '',
    wanted: nodes.length,
    ackQuorum: Math.floor(nodes.length / 2) + 1,
    wantedAckQuorum: 0,
    unappliedAckQuorum: 0,
    wantedLearners: [],
    pin: undefined,
    current: true,
    confVersion: 1,
    joint: false,
    placementLearners: [],
    commandsPerSecond: 0,
    keyReadsPerSecond: 0,
    oversizedBytes: 0,
    splitKey: new Uint8Array(0),
    operator: undefined,
    ...rest,
  };
}

/** Returns the group after one step. It does not update the scheduler's own bookkeeping about the group. */
function afterStep(group: ViewGroup, step: OperatorStep): ViewGroup {
  const confVersion = group.confVersion + 1;
  const without = (node: string): ViewGroup['members'] =>
    group.members.filter((member) => member.node !== node);
  switch (step.kind) {
    case 'addLearner': {
      const replica = Math.max(0, ...group.members.map((member) => member.replica)) + 1;
      const learner = simMember(step.node, replica, { learner: true, caughtUp: false });
      return {
        ...group,
        confVersion,
        members: [...group.members, learner],
        placementLearners: [...group.placementLearners, step.node],
      };
    }
    case 'catchUp':
      return {
        ...group,
        members: group.members.map((member) =>
          member.node === step.node ? { ...member, caughtUp: true } : member,
        ),
      };
    case 'joint': {
      const members = without(step.remove === step.add ? '' : step.remove).map((member) =>
        member.node === step.add ? { ...member, learner: false } : member,
      );
      const placementLearners = group.placementLearners.filter((node) => node !== step.add);
      const stays = members.some(({ node }) => node === group.leader);
      const leader = stays ? group.leader : (members.find(({ learner }) => !learner)?.node ?? '');
      return { ...group, confVersion, members, placementLearners, leader, preferred: leader };
    }
    case 'transferLeader':
      return { ...group, leader: step.node, preferred: step.node };
    case 'remove': {
      const placementLearners = group.placementLearners.filter((node) => node !== step.node);
      return { ...group, confVersion, placementLearners, members: without(step.node) };
    }
    case 'setAckQuorum':
      return { ...group, confVersion, ackQuorum: step.ackQuorum };
    case 'split':
      return group;
  }
}

export class SimCluster {
  readonly view = new SchedulerView();
  readonly workLists = new WorkLists();
  settings: PlacementSettings = DEFAULT_SETTINGS;
  nowMs = 0;
  readonly running = new Map<GroupId, Proposal>();
  /** The number of replica moves that were started. */
  moves = 0;
  transfers = 0;

  putNode(node: ViewNode): void {
    this.view.putNode(node);
    const entry = this.view.node(node.node);
    if (entry === undefined) fail('a node that was put is there');
    for (const group of entry.carried) this.workLists.touch(group);
    this.workLists.nodesChanged();
  }

  putGroup(group: ViewGroup): void {
    this.view.putGroup(group);
    this.workLists.touch(group.group);
  }

  decide(limits: RoundLimits = ROUND): readonly Proposal[] {
    const decided = decide(this.view, this.workLists, this.settings, this.nowMs, limits);
    for (const proposal of decided) {
      this.running.set(proposal.group, proposal);
      for (const { kind } of proposal.steps) {
        if (kind === 'addLearner') this.moves += 1;
        if (kind === 'transferLeader') this.transfers += 1;
      }
    }
    return decided;
  }

  /**
   * Runs a group's operator (its placement operation, such as a replica move) to completion.
   * @param seen Is called with the group after each step.
   */
  finish(group: GroupId, seen?: (after: ViewGroup, step: OperatorStep) => void): void {
    const proposal = this.running.get(group);
    const held = this.view.group(group);
    if (proposal === undefined || held === undefined) return;
    let after = held;
    for (const step of proposal.steps) {
      after = afterStep(after, step);
      seen?.(after, step);
    }
    this.running.delete(group);
    this.putGroup({ ...after, operator: undefined });
  }

  /**
   * Runs scheduling rounds until the scheduler starts no placement operation and none is running.
   * @returns The number of rounds.
   */
  settle(roundsMax: number, limits: RoundLimits = ROUND): number {
    for (let round = 1; round <= roundsMax; round += 1) {
      const decided = this.decide(limits);
      if (decided.length === 0 && this.running.size === 0 && this.workLists.dirty.size === 0) return round;
      for (const group of [...this.running.keys()]) this.finish(group);
    }
    fail(`nothing settled within ${roundsMax} rounds`);
  }
}
