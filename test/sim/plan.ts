/**
 * The plan that a seed determines: the shape of the cluster, its limits, and a schedule of faults. It is drawn completely before
 * the run, so that a part of it can be replayed with the same random choices. As in swarm testing, each seed first draws which
 * kinds of fault occur, and how often.
 */
import type { HostLimits } from '../../src/server/host/node-config.js';
import type { StoreLimits } from '../../src/store/limits.js';
import { SeededRandom } from './seeded-random.js';
import { drawShape, lossBudget, type Shape } from './shape.js';

/** The kinds of fault, grouped in classes. A seed first chooses classes, and then kinds within them. */
export const FAULT_CLASSES = {
  weather: ['delay', 'loss', 'duplicate', 'reorder', 'corrupt', 'clientLoss'],
  partition: ['isolate', 'isolateLeader', 'split', 'oneWay', 'ring', 'bridge', 'cutLink', 'clientsCut'],
  link: ['filter', 'clog', 'swizzle', 'reset'],
  process: ['crash', 'crashLeader', 'crashAll', 'crashAckers', 'crashAtEffect', 'crashLoop', 'stop'],
  pace: ['pause', 'slow'],
  clock: ['clockStep', 'clockDrift', 'clocksJump'],
  disk: [
    'diskError',
    'syncError',
    'tooManyFiles',
    'diskFull',
    'diskStall',
    'slowDisk',
    'coldRows',
    'moveDirectory',
  ],
  client: ['clientDies'],
  damage: [
    'flipBit',
    'loseTail',
    'loseBlock',
    'dropKey',
    'readError',
    'staleRead',
    'misdirectedWrite',
    'wipe',
    'deleteDirectory',
    'oldCopy',
  ],
  members: [
    'addReplica',
    'addLearner',
    'removeReplica',
    'moveReplica',
    'ackQuorum',
    'transfer',
    'twoChanges',
    'island',
  ],
  splits: ['splitGroup', 'splitTwice', 'splitCrash'],
  placement: ['drain', 'maintenance', 'crashPlacement'],
  machines: ['joinNode', 'decommission', 'deadForGood', 'lostQuorum'],
  routes: ['coldRoutes', 'staleRoutes'],
  silence: ['silence'],
  versions: ['upgrade'],
  forwarding: ['clientsCutFromLeader'],
  requests: ['setReplication', 'withoutPlacement'],
  steady: ['lowDisk', 'deadNode'],
  restarts: ['replay', 'clockRestart', 'processCrash', 'newAddress'],
  traffic: ['sendQueue', 'followerReads'],
} as const;

export type FaultClass = keyof typeof FAULT_CLASSES;
export type FaultKind = (typeof FAULT_CLASSES)[FaultClass][number];

export const FAULT_KINDS: readonly FaultKind[] = Object.values(FAULT_CLASSES).flat();

/** The faults that run one by one, after all others have ended and the cluster has been checked. */
export type LateFaultKind = 'lostQuorum' | (typeof FAULT_CLASSES.steady)[number];
export const runsLate = (kind: FaultKind): kind is LateFaultKind =>
  kind === 'lostQuorum' || isOf(kind, 'steady');

export interface Fault {
  /** The number by which `--keep` selects this fault. */
  readonly id: number;
  readonly kind: FaultKind;
  readonly atMs: number;
  /** How long the fault lasts. For a crash, the time until the node restarts. */
  readonly forMs: number;
  /** The seed for all other random choices of this fault. */
  readonly dice: number;
}

export interface Plan {
  readonly seed: number;
  readonly shape: Shape;
  readonly limits: Partial<HostLimits>;
  readonly storeLimits: Partial<StoreLimits>;
  /** The length of the period after the bootstrap in which faults may begin. */
  readonly durationMs: number;
  readonly faults: readonly Fault[];
  /** How many disks these faults may permanently corrupt or lose. */
  readonly disksToLose: number;
  /** The lowest ack quorum that any group may have during the run. */
  readonly leastAckQuorum: number;
  /** If the cluster has at most this many machines, a new one joins before one leaves, so that the planned faults remain possible. */
  readonly machinesKept: number;
  /** The nodes start with an older version, which the fault `upgrade` replaces. */
  readonly startsOld: boolean;
  /** Whether the notification and payment services run, so that buyers are notified and pay at a simulated bank. */
  readonly services: boolean;
  /** Whether clients use transactions, expiry, locks and the change feed. */
  readonly keys: boolean;
  /** Whether clients book itineraries, ticket changes and waitlist places. */
  readonly links: boolean;
  /** Whether programs without the SDK send typed calls. */
  readonly typed: boolean;
  /** Whether the lines share a group. They cannot if the nodes start with an older version. */
  readonly shared: boolean;
  /** Whether a continuous backup runs. */
  readonly backup: boolean;
}

export interface PlanOptions {
  /** Draws only faults of these kinds. By default all kinds may be drawn. */
  readonly kinds?: readonly FaultKind[];
  /** The length of the period in which faults may begin. */
  readonly durationMs?: number;
  /** Only the faults with these ids. */
  readonly keep?: readonly number[];
  /** Whether the notification and payment services run. By default each seed decides. */
  readonly services?: boolean;
  /** Whether clients use transactions, expiry, locks and the change feed. By default each seed decides. */
  readonly keys?: boolean;
  /** Whether clients book itineraries, ticket changes and waitlist places. By default each seed decides. */
  readonly links?: boolean;
  /** Whether programs without the SDK send typed calls. By default each seed decides. */
  readonly typed?: boolean;
  /** Whether the lines share a group. By default each seed decides. */
  readonly shared?: boolean;
  /** Whether a continuous backup runs. By default each seed decides. */
  readonly backup?: boolean;
}

/** The minimum and maximum duration of each kind of fault, in ms. */
const LASTS: Partial<Record<FaultKind, readonly [number, number]>> = {
  crashAll: [10, 3_000],
  crashLoop: [10, 500],
  clog: [50, 5_000],
  swizzle: [500, 5_000],
  pause: [50, 12_000],
  diskStall: [100, 6_000],
  reset: [1, 1],
  oldCopy: [500, 3_000],
  clockDrift: [5_000, 60_000],
  silence: [500, 20_000],
  withoutPlacement: [8_000, 16_000], // A leader takes the direct path only after several election timeouts.
  clientsCutFromLeader: [4_000, 15_000], // A client forwards only after an attempt has timed out.
  replay: [2_000, 10_000],
  clockRestart: [2_000, 10_000],
  sendQueue: [1_000, 10_000],
};
const LASTS_DEFAULT = [100, 8_000] as const;
/** How long before the end of the fault phase a fault must begin, in order to have its effect. */
const LEAD_MS: Partial<Record<FaultKind, number>> = {
  oldCopy: 3_500,
  withoutPlacement: 8_000,
  replay: Infinity,
  clockRestart: Infinity,
  followerReads: Infinity,
};

/** The machines needed to change members if every group must always tolerate a lost disk. One machine must have no replica. */
const SPARING_MACHINES = 4;
/** The machines needed for any membership change. */
const CHANGEABLE_MACHINES = 2;

const isOf = (kind: FaultKind, group: FaultClass): boolean =>
  (FAULT_CLASSES[group] as readonly FaultKind[]).includes(kind);

const isMember = (kind: FaultKind): boolean => isOf(kind, 'members') || isOf(kind, 'requests');
/** These kinds are drawn from a stream of their own, so that they change no other fault of a regression seed. */
const isExtra = (kind: FaultKind): boolean =>
  (['requests', 'steady', 'restarts', 'traffic'] as const).some((name) => isOf(kind, name));

/** The network faults that last for the whole fault phase. */
const WEATHER: ReadonlySet<FaultKind> = new Set(FAULT_CLASSES.weather);
/** The faults that are not repeated, because no cluster survives many of them. */
const ONCE: ReadonlySet<FaultKind> = new Set([...FAULT_CLASSES.damage, 'deadForGood', 'lostQuorum']);
/** Whether a fault of this kind permanently corrupts or loses a disk. */
const costsDisk = (kind: FaultKind): boolean => isOf(kind, 'damage') || kind === 'deadForGood';

export function drawPlan(seed: number, options: PlanOptions = {}): Plan {
  const random = new SeededRandom(seed ^ 0x5eed);
  const forShape = random.fork();
  const forLimits = random.fork();
  const forStoreLimits = random.fork();
  const forKinds = random.fork();
  const forFaults = random.fork();
  const drawnMs = random.between(3, 15) * 1_000;
  const durationMs = options.durationMs ?? drawnMs;
  const forExtras = new SeededRandom(seed ^ 0xad31);
  const kinds = options.kinds ?? [
    ...withExtras(forExtras, drawKinds(forKinds)),
    ...drawRestartsAndTraffic(seed),
  ];
  const shape = drawShape(forShape, kinds.some(isMember));
  const possible = kinds.filter((kind) => canHappen(kind, shape, kinds));
  const members = possible.some(isMember);
  const disks = lossBudget(shape);
  const disksToLose = members ? Math.min(1, disks) : disks;
  const sparesDisks = possible.some(costsDisk);
  const usual = withinBudget(random, possible, disksToLose).filter((kind) => !isExtra(kind));
  const all = [
    ...drawFaults(forFaults, usual, durationMs),
    ...possible.filter(isExtra).map((kind) => drawFault(forExtras, kind, durationMs)),
  ].map((fault, id) => ({ id, ...fault }));
  const faults = options.keep === undefined ? all : all.filter(({ id }) => options.keep?.includes(id));
  const leastAckQuorum = members ? Math.min(shape.ackQuorum, sparesDisks ? 2 : 1) : shape.ackQuorum;
  // These draws have their own stream, so that they change no other part of a regression seed.
  const forKeys = new SeededRandom(seed ^ 0xfeed);
  const changesPageItems = forKeys.pick([2, 8, 256]);
  const forBackup = new SeededRandom(seed ^ 0xbac0);
  const backupLogBytes = forBackup.pick([0, 2 ** 29]);
  const backup = options.backup ?? forBackup.chance(0.4);
  return {
    seed,
    shape,
    limits: { ...drawLimits(forLimits), changesPageItems, ...(backup && { backupLogBytes }) },
    storeLimits: drawStoreLimits(forStoreLimits),
    durationMs,
    faults,
    disksToLose: sparesDisks ? disksToLose : 0,
    leastAckQuorum,
    machinesKept: sparesDisks && disksToLose > 0 ? SPARING_MACHINES : members ? CHANGEABLE_MACHINES : 0,
    startsOld: possible.includes('upgrade'),
    services: options.services ?? random.chance(0.5),
    keys: options.keys ?? forKeys.chance(0.5),
    links: options.links ?? new SeededRandom(seed ^ 0x11ed).chance(0.3),
    typed: options.typed ?? new SeededRandom(seed ^ 0x79ed).chance(0.3),
    shared: options.shared ?? new SeededRandom(seed ^ 0x54a2).chance(0.5),
    backup,
  };
}

/**
 * Whether the fault is possible in a cluster of this shape. Link faults need two nodes, and a ring needs five. A disk may be lost
 * only if every group tolerates that, even after membership changes.
 */
function canHappen(kind: FaultKind, shape: Shape, kinds: readonly FaultKind[]): boolean {
  const sparesDisks = lossBudget(shape) > 0;
  if (costsDisk(kind)) return sparesDisks;
  if (kind === 'deadNode') return sparesDisks && !kinds.some(costsDisk) && !kinds.includes('lostQuorum');
  if (kind === 'lowDisk') return shape.nodes > 1 && !kinds.some(costsDisk);
  if (kind === 'lostQuorum') return shape.replicas >= 3 && !kinds.some(costsDisk) && !kinds.some(isMember);
  if (isMember(kind)) {
    if (shape.nodes === 1) return false;
    if (!sparesDisks || !kinds.some(costsDisk)) return true;
    return shape.nodes === 3 ? kind === 'transfer' : kind !== 'island';
  }
  // If the only node that a client knows is removed, the client cannot find the rest of the cluster.
  if (kind === 'decommission') return shape.nodes > 1;
  if (kind === 'replay' || kind === 'newAddress' || isOf(kind, 'traffic')) return shape.nodes > 1;
  if (kind === 'ring') return shape.nodes >= 5;
  if (kind === 'clientsCut' || shape.nodes > 1) return true;
  return !isOf(kind, 'partition') && !isOf(kind, 'link') && kind !== 'silence' && !isOf(kind, 'forwarding');
}

/** Drops random disk-destroying kinds until there are at most `disks` of them, because the others could never be injected. */
function withinBudget(random: SeededRandom, kinds: readonly FaultKind[], disks: number): FaultKind[] {
  const damage = kinds.filter(costsDisk);
  while (damage.length > disks) damage.splice(random.between(0, damage.length - 1), 1);
  return kinds.filter((kind) => !costsDisk(kind) || damage.includes(kind));
}

/** Draws the host limits. They are sometimes very small, so that a short run reaches every limit. */
function drawLimits(random: SeededRandom): Partial<HostLimits> {
  const limits: { -readonly [Key in keyof HostLimits]?: number } = {};
  if (random.chance(0.5)) {
    limits.checkpointAgeMs = random.between(200, 5_000);
    limits.checkpointLogBytes = random.between(512, 16_384);
    limits.logKeepEntries = random.pick([0, 1, 5, 50]);
  }
  if (random.chance(0.2)) limits.checkpointsAtOnce = 1;
  if (random.chance(0.2)) limits.entryCommandsMax = random.between(1, 4);
  if (random.chance(0.2)) limits.queuedCommandsMax = random.between(2, 20);
  if (random.chance(0.2)) limits.frameBytesMax = random.between(256, 8_192);
  if (random.chance(0.2)) limits.cacheBytesMax = 0;
  if (random.chance(0.3)) limits.quiesceAfterTicks = random.between(3, 20);
  // These limits are derived, because an extra random draw would change every later draw of existing seeds.
  if (limits.quiesceAfterTicks !== undefined) limits.quiesceDeadTicks = 2 * limits.quiesceAfterTicks + 20;
  if (limits.checkpointsAtOnce !== undefined) limits.longEntryBytes = 1;
  if (limits.checkpointAgeMs !== undefined && limits.checkpointAgeMs % 2 === 0)
    limits.entryRowsMax = 1 + (limits.checkpointAgeMs % 7);
  if (random.chance(0.2)) limits.heartbeatTicks = random.between(1, 4);
  return limits;
}

function drawStoreLimits(random: SeededRandom): Partial<StoreLimits> {
  const limits: { -readonly [Key in keyof StoreLimits]?: number } = {};
  if (random.chance(0.3)) limits.logMemoryBytesMax = random.between(0, 8_192);
  if (random.chance(0.2)) limits.fetchedBytesMax = random.between(512, 8_192);
  if (random.chance(0.2)) limits.batchBytesMax = random.between(256, 4_096);
  if (random.chance(0.2)) limits.chunkBytes = random.between(256, 4_096);
  return limits;
}

function drawKinds(random: SeededRandom): FaultKind[] {
  const kinds: FaultKind[] = [];
  for (const kindsOfClass of Object.values(FAULT_CLASSES)) {
    if (kindsOfClass.some(isExtra) || random.chance(0.5)) continue;
    for (const kind of kindsOfClass) if (random.chance(0.4)) kinds.push(kind);
  }
  return kinds.length > 0 || random.chance(0.2)
    ? kinds
    : [random.pick(FAULT_KINDS.filter((kind) => !isExtra(kind)))];
}

function withExtras(random: SeededRandom, kinds: readonly FaultKind[]): FaultKind[] {
  const requests = kinds.some(isMember) ? FAULT_CLASSES.requests.filter(() => random.chance(0.35)) : [];
  return [...kinds, ...requests, ...FAULT_CLASSES.steady.filter(() => random.chance(0.12))];
}

function drawRestartsAndTraffic(seed: number): FaultKind[] {
  const random = new SeededRandom(seed ^ 0x4e57);
  if (random.chance(0.6)) return [];
  return [...FAULT_CLASSES.restarts, ...FAULT_CLASSES.traffic].filter(() => random.chance(0.5));
}

function drawFault(random: SeededRandom, kind: FaultKind, durationMs: number): Omit<Fault, 'id'> {
  const [least, most] = LASTS[kind] ?? LASTS_DEFAULT;
  const lastMs = durationMs - (LEAD_MS[kind] ?? 0);
  return {
    kind,
    atMs: random.between(0, Math.max(0, lastMs)),
    forMs: Math.round(least + (most - least) * random.next() ** 2),
    dice: random.uint32(),
  };
}

function drawFaults(
  random: SeededRandom,
  kinds: readonly FaultKind[],
  durationMs: number,
): Omit<Fault, 'id'>[] {
  const drawn: Omit<Fault, 'id'>[] = [];
  const dice = (): number => random.uint32();
  for (const kind of kinds)
    if (WEATHER.has(kind)) drawn.push({ kind, atMs: 0, forMs: durationMs, dice: dice() });
  const strikes = kinds.filter((kind) => !WEATHER.has(kind) && kind !== 'upgrade');
  if (strikes.length > 0) {
    const count = random.between(1, Math.max(2, Math.ceil(durationMs / random.pick([800, 2_000, 5_000]))));
    const struck = new Set<FaultKind>();
    for (let at = 0; at < count; at += 1) {
      const kind = random.pick(strikes);
      const fault = drawFault(random, kind, durationMs);
      if (ONCE.has(kind) && struck.has(kind)) continue;
      struck.add(kind);
      drawn.push(fault);
    }
  }
  if (kinds.includes('upgrade')) {
    // Upgrade once and early, so that the rise of the level overlaps with the other faults.
    const thirdMs = Math.ceil(durationMs / 3);
    const [atMs, forMs] = [random.between(thirdMs >> 1, thirdMs), random.between(1, thirdMs)];
    drawn.push({ kind: 'upgrade', atMs, forMs, dice: dice() });
  }
  return drawn.sort((a, b) => a.atMs - b.atMs || a.dice - b.dice);
}
