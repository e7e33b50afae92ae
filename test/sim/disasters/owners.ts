/** OneGroupPerKey: no key belongs to two groups that sell. */
import { sleep } from '../../../src/env/sleep.js';
import { PLACEMENT_GROUP } from '../../../src/proto/keys.js';
import { overlaps } from '../../../src/rules/cluster/range-map.js';
import type { Cluster } from '../cluster.js';
import type { Ledger } from './ledger.js';
import type { Site } from './site.js';
import type { Story } from './story.js';

const CHECK_MS = 500;
/** A deposed leader may keep its range from before a split until it notices. It cannot commit anything meanwhile. */
const CHECKS_MAX = 10;

function overlapOf(cluster: Cluster): string | undefined {
  const leaders = cluster
    .live()
    .flatMap((node) => node.replicas())
    .filter(({ group, isCurrentLeader }) => group !== PLACEMENT_GROUP && isCurrentLeader);
  for (const a of leaders)
    for (const b of leaders)
      if (a.group < b.group && overlaps(a.meta.range, b.meta.range))
        return `groups ${a.group} and ${b.group} both have a leader, and their ranges overlap`;
  return undefined;
}

/** Compares the ranges of the leaders for as long as the simulation runs. */
export async function watchRanges(site: Site, story: Story): Promise<never> {
  for (let checks = 0; ; await sleep(site.clock, CHECK_MS)) {
    const overlap = overlapOf(site.cluster);
    checks = overlap === undefined ? 0 : checks + 1;
    if (overlap !== undefined && checks >= CHECKS_MAX) story.fail('OneGroupPerKey', overlap);
  }
}

/** Between two recoveries, a train's sales never return to a group that another has followed. This finds a brief overlap too. */
export function checkSellers({ places, sales }: Ledger, story: Story): void {
  const sellers = new Map<string, number[]>();
  for (const [reference, { group, era }] of places) {
    const run = sales.get(reference)?.run;
    if (run === undefined) continue;
    const name = `${run.train} after ${era} recoveries`;
    const groups = sellers.get(name) ?? [];
    if (groups.at(-1) === group) continue;
    if (groups.includes(group))
      story.fail('OneGroupPerKey', `groups ${[...groups, group].join(', ')} take turns in selling ${name}`);
    sellers.set(name, [...groups, group]);
  }
}
