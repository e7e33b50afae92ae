/** Splits groups concurrently with other faults, around a line, at the start of a train or a date, or before a plain key. */
import { compareKeys, inRange, lineKey, plainKey, runKey, trainKey } from '../../../src/proto/keys.js';
import { isolatingKeys } from '../../../src/rules/cluster/line-ranges.js';
import type { GroupMeta } from '../../../src/store/state/group-meta.js';
import { newestMetas } from '../members.js';
import { HOT_KEYS_MAX, hotKey, STOCK_KEYS } from '../workload/plain-keys.js';
import { DATES, LATER_RUN, LINES, TRAINS } from '../workload/timetable.js';
import { type Begin, type FaultContext, NOTHING_TO_UNDO, pickUp } from './fault.js';
import { attempt, type Wanted } from './members.js';
import { arm } from './processes.js';

/** Split keys that leave runs in both halves, unless the group has already been split. */
const BETWEEN_RUNS = LINES.flatMap((line, at) => [
  ...TRAINS(at).map((train) => trainKey(line, train)),
  ...TRAINS(at).flatMap((train) => DATES.map((date) => runKey(line, train, date))),
]);
/** Between the contended keys, within the stock, and among the keys of the services. */
const BETWEEN_KEYS = [
  ...Array.from({ length: HOT_KEYS_MAX }, (_, at) => hotKey(at + 1)),
  ...STOCK_KEYS.slice(0, 2 * HOT_KEYS_MAX),
  'railkv/contact/c3',
  'railkv/o',
].map(plainKey);
/** Split keys that leave one half empty. There are many, so that some split is always possible. */
const ELSEWHERE = LINES.flatMap((line) => [
  lineKey(line),
  ...Array.from({ length: 20 }, (_, at) => trainKey(line, `K${at}`)),
]);

function keyWithin({ range }: GroupMeta, { random, workload }: FaultContext): Uint8Array | undefined {
  const within = (keys: readonly Uint8Array[]): Uint8Array[] =>
    keys.filter((key) => compareKeys(key, range.start) > 0 && inRange(key, range.start, range.end));
  const ofWorkload = workload.splitKeys.map(plainKey);
  const betweenLines = [...LINES, LATER_RUN.line].flatMap((line) => isolatingKeys(line, range));
  const [useful, others] = [
    within([...BETWEEN_RUNS, ...BETWEEN_KEYS, ...ofWorkload, ...betweenLines]),
    within(ELSEWHERE),
  ];
  const from = useful.length > 0 && (others.length === 0 || random.chance(0.8)) ? useful : others;
  return from.length === 0 ? undefined : random.pick(from);
}

function draw(context: FaultContext, of?: number): Wanted | undefined {
  const possible: { group: number; key: Uint8Array }[] = [];
  for (const meta of newestMetas(context.cluster).values()) {
    if (of !== undefined && meta.group !== of) continue;
    const key = meta.group === 0 ? undefined : keyWithin(meta, context);
    if (key !== undefined) possible.push({ group: meta.group, key });
  }
  if (possible.length === 0) return undefined;
  const { group, key } = context.random.pick(possible);
  return { group, changes: [{ kind: 'split', key }] };
}

export const splitGroup: Begin = (context) =>
  attempt(context, () => draw(context)) ? NOTHING_TO_UNDO : undefined;

/** Requests two splits of one group concurrently. Only one takes effect in an epoch, and the other is requested again. */
export const splitTwice: Begin = (context) => {
  const one = draw(context);
  if (one === undefined) return undefined;
  attempt(context, () => draw(context), one);
  attempt(context, () => draw(context), draw(context, one.group));
  return NOTHING_TO_UNDO;
};

const EFFECTS_MAX = 25;

/** Schedules a power cut for soon after a leader accepts the split. It does not occur if the node never reaches the chosen point. */
export const splitCrash: Begin = (context) => {
  const { cluster, keeper, random } = context;
  const taken = (group: number): void => {
    const node = (random.chance(0.6) ? cluster.leaderOf(group) : undefined) ?? pickUp(context);
    if (node === undefined || keeper.over) return;
    context.prepared(arm(node, context, EFFECTS_MAX));
    node.onBoundary = (where) => {
      context.prepared(`${node.id} ends ${where}`);
      keeper.startIn(node, random.between(1, context.forMs));
    };
  };
  return attempt(context, () => draw(context), undefined, taken) ? NOTHING_TO_UNDO : undefined;
};
