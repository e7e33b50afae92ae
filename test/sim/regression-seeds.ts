/**
 * Seeds that once found a bug in the product or in a checker, each with a description. Each bug also
 * has a unit test beside the fixed code, because a seed's plan changes when the simulator does.
 */
import type { FaultKind } from './plan.js';

export interface RegressionSeed {
  readonly seed: number;
  /** The value of `--faults`. If absent, the seed chooses the kinds. */
  readonly kinds?: readonly FaultKind[];
  /** The length of the fault phase. If absent, the seed chooses it. */
  readonly durationMs?: number;
  /** Whether the services run beside the cluster. By default they do not. */
  readonly services?: boolean;
  /** Whether clients use transactions, locks and the change feed. By default they do not. */
  readonly keys?: boolean;
  /** Whether clients book linked orders. By default they do not. */
  readonly links?: boolean;
  /** Whether lines share a group. By default they do not. */
  readonly shared?: boolean;
  /** Whether a continuous backup runs. By default it does not. */
  readonly backup?: boolean;
  readonly found: string;
}

export const REGRESSION_SEEDS: readonly RegressionSeed[] = [
  {
    seed: 2,
    kinds: ['clockStep', 'isolate'],
    found:
      'a leader whose clock was an hour ahead wrote that time to the log, and every later purchase expired',
  },
  {
    seed: 5,
    kinds: ['clockStep', 'isolate'],
    found: 'the same with five replicas: refunds and settlements never finished',
  },
  {
    seed: 49,
    kinds: [
      'delay',
      'loss',
      'isolate',
      'isolateLeader',
      'split',
      'oneWay',
      'ring',
      'bridge',
      'cutLink',
      'clientsCut',
      'slowDisk',
    ],
    durationMs: 10_000,
    found:
      'in a checker: the linearizability search let a refused confirmation change its hold, and rejected a valid history',
  },
  {
    seed: 100186,
    found:
      'an administrator kept removing a replica that the placement driver kept adding, and neither change finished',
  },
  {
    seed: 100559,
    found: 'in a checker: an administrator waited forever for a replica on a node whose disk was lost',
  },
  {
    seed: 100848,
    found:
      'in a checker: an old disk image was expected to be rejected, although its node had not run since the image was made',
  },
  {
    seed: 1000023,
    found:
      'a replica that was removed while it was down never learned of its removal, because only a learner was added afterwards',
  },
  {
    seed: 2000061,
    found:
      'in a checker: an administrator kept calling permanently lost machines, and knew none of those that had joined since',
  },
  {
    seed: 2000217,
    found: "in a checker: no machine was added when an administrator's learner occupied the last free node",
  },
  {
    seed: 2000849,
    found:
      'a child of a split that needed every vote had no leader, because one node got the parent from a snapshot taken after the split',
  },
  {
    seed: 2000961,
    found:
      'group 0 could not shrink from two replicas, because its ack quorum of 2 cannot be changed by hand',
  },
  {
    seed: 2001035,
    found:
      'rows that were loaded while a split summed its digests were not counted, so the child was reported corrupt at its next start',
  },
  {
    seed: 2001350,
    found:
      'a child of a split with two voters was never created on one of them, so its learner waited for a leader',
  },
  {
    seed: 2001530,
    found:
      'a group was split during a replica move, and its child kept an unowned learner on the only free node',
  },
  {
    seed: 2001546,
    found: 'the same with an ack quorum of 3: a decommission waited for a spare node for that learner',
  },
  {
    seed: 2001562,
    found:
      'the leader and the preferred leader were both on draining nodes, and the placement driver waited forever to move the latter',
  },
  {
    seed: 2001778,
    found:
      "two administrators set different ack quorums for one group and undid each other's change 2,900 times",
  },
  {
    seed: 2001976,
    found:
      'three children of splits had no leader, because an ack quorum of 1 needs every vote and one node had no replica',
  },
  {
    seed: 3000140,
    found: 'a leader whose clock was an hour ahead split its group, and the child sold nothing for that hour',
  },
  {
    seed: 3000210,
    found:
      'the expiry of a hold was rescheduled by a clock that was ahead, so the seat was held a minute too long',
  },
  {
    seed: 3201064,
    found:
      'in a checker: a single node was expected to sell as soon as its fast clock was corrected, but its log time does not go back',
  },
  {
    seed: 3201139,
    found:
      'in a checker: membership faults were expected after a decommission had left too few machines for any change',
  },
  {
    seed: 5000850,
    found: 'in the simulator: a crash that was in progress when the fault phase ended left its machine off',
  },
  {
    seed: 6000101,
    found: 'the cache evicted rows that a finished split had already released, and the node exited',
  },
  {
    seed: 6000597,
    found:
      'in a checker: a leader was blamed for counting an acknowledgement that was in flight when its disk was lost',
  },
  {
    seed: 10000264,
    found:
      'in a checker: a request id that had expired was expected to get its first response; also, two decommissions left one machine',
  },
  {
    seed: 10000561,
    found: 'in the simulator: a disk with free space again did not report that space, and counted as full',
  },
  {
    seed: 60001936,
    found:
      'in the simulator: a move was drawn for a group with one voter, where no ack quorum can protect against a lost disk',
  },
  {
    seed: 508,
    kinds: ['clocksJump'],
    found:
      'in a checker: after a time set-back, the workload reused a kind of request id that the group cannot know to be new',
  },
  {
    seed: 515,
    kinds: ['clocksJump'],
    found: "in a checker: ended orders were expected to be kept for more than a day of their group's time",
  },
  {
    seed: 91000037,
    found:
      'in a checker: an expired request id without a record was expected to be ABANDONED instead of REQUEST_EXPIRED',
  },
  {
    seed: 91000113,
    found:
      'in the simulator: a node that was to run out of file descriptors lost its disk first, and no other node was chosen',
  },
  {
    seed: 95000037,
    found:
      'in a checker: a late duplicate of a request whose outcome was reported as expired may get that result as a repetition',
  },
  {
    seed: 95000116,
    found:
      "a learner that joined after its operator had ended was treated as an administrator's, and blocked a decommission forever; and two changes from earlier terms passed the leadership back and forth at every tick",
  },
  {
    seed: 152000388,
    found:
      'a group with one replica left waited a minute for its repair, because one of its operators had failed',
  },
  {
    seed: 160001523,
    found: 'a replica reported itself as up to date while committed entries waited for their rows to load',
  },
  {
    seed: 210001098,
    found: 'a second truncation of a log wrote a lower commit index than the first, and the node exited',
  },
  {
    seed: 210001661,
    found:
      'a split trusted a read that had missed the digest of a run, so both halves had wrong digests on that node',
  },
  {
    seed: 230000107,
    found:
      'a read during a split reported the position before the split, but included holds that the split had expired',
  },
  {
    seed: 240000157,
    found:
      'an administrator added a replica on a node that had just been removed, and it stayed a learner forever',
  },
  {
    seed: 240000646,
    found:
      'in a checker: a client was expected to die with a hold while network faults prevented every election',
  },
  {
    seed: 1798260044,
    found:
      'in a checker: a machine that was permanently lost during its decommission was expected to start and be rejected',
  },
  { seed: 1798300378, found: 'a follower paused after each read of its backlog from disk' },
  {
    seed: 216,
    kinds: ['lostQuorum'],
    durationMs: 10_000,
    found: 'a leader that had outlived three of its four voters refused every step of their replacement',
  },
  {
    seed: 38,
    kinds: ['clocksJump'],
    durationMs: 10_000,
    found: 'in a checker: the books did not restart a hold after the time was set back',
  },
  {
    seed: 1798319966,
    found:
      'in the simulator: a concurrent or retried removal left two voters, and then the disk of one was lost',
  },
  {
    seed: 1798320014,
    services: true,
    found: 'a restarted leader dispatched a notification before its change was on the ack quorum',
  },
  {
    seed: 82,
    kinds: ['clocksJump'],
    durationMs: 10_000,
    found: "a group's time was set back to node clocks that were an hour behind, and a retry then ran twice",
  },
  {
    seed: 1798337439,
    found:
      'in the simulator: no machine was added for a group that came to want five replicas after a node was lost',
  },
  {
    seed: 1798800342,
    keys: true,
    links: true,
    found: 'in a checker: the books did not record the request ids of seat blocks',
  },
  {
    seed: 1798900019,
    services: true,
    found: 'in the simulator: the fault `island` kept removing a replica after the fault phase had ended',
  },
  {
    seed: 1799100512,
    services: true,
    keys: true,
    links: true,
    found: 'in a workload: it gave up a transfer at a leader that had not yet learned the cluster level',
  },
  {
    seed: 1799100880,
    services: true,
    found: 'the placement driver removed a surplus replica after an administrator had removed another one',
  },
  {
    seed: 1798568473,
    backup: true,
    found:
      'a split overtook a request for a lower ack quorum, so its child kept the higher one and could not shrink',
  },
  {
    seed: 1798568990,
    keys: true,
    links: true,
    found: 'a quiesced group kept reporting a follower as lagging, so that follower never became its leader',
  },
  {
    seed: 1798569050,
    services: true,
    keys: true,
    links: true,
    shared: true,
    backup: true,
    found: 'in a checker: it missed the money that a change within one run forwards in the same command',
  },
  {
    seed: 1798598270,
    services: true,
    shared: true,
    found: 'in a checker: it missed a superseded request that left the history while group 0 had no leader',
  },
  {
    seed: 201280958,
    services: true,
    links: true,
    found:
      'in a checker: it forbade a learner from before an upgrade that the child of a split had inherited',
  },
];
