/**
 * Reads every row of every replica at one log index, compares the replicas byte for byte, and checks the seats. It does not trust the
 * replicas' own digests and counts.
 */
import { inParallel } from '../../../src/env/in-parallel.js';
import type { Stage } from '../stage.js';
import { groupsOf, readAtOneIndex } from './one-index.js';
import type { FoundRun } from './replica-rows.js';
import { auditSeats } from './seat-audit.js';

const GROUPS_AT_ONCE = 8;

/** @returns the runs by `line/train/date`, each from one replica */
export async function auditReplicas(stage: Stage): Promise<Map<string, FoundRun>> {
  const { railkv } = stage.cluster;
  const lines = (await railkv.tickets.lines({ timeoutMs: 30_000 })).map(({ line }) => line);
  const routes = await groupsOf(railkv, lines);
  const runs = new Map<string, FoundRun>();
  const seats = { segments: 0, held: 0, sold: 0 };
  const read = { replicas: 0, rows: 0 };
  await inParallel(routes, GROUPS_AT_ONCE, async (route) => {
    const replicas = [...(await readAtOneIndex(railkv, route))];
    const [, first] = replicas[0]!;
    const hashes = replicas.map(([node, { sha256 }]) => `${node} ${sha256.slice(0, 12)}`).join(', ');
    stage.expect(
      replicas.every(([, { sha256 }]) => sha256 === first.sha256),
      `the replicas of group ${route.group} differ at index ${first.index}: ${hashes}`,
    );
    read.replicas += replicas.length;
    read.rows += replicas.length * first.rows;
    for (const [name, run] of first.runs) {
      stage.report(auditSeats(name, run, seats));
      stage.expect(!runs.has(name), `${name} is held by group ${route.group} and by another one`);
      runs.set(name, run);
    }
  });
  stage.say(
    `audit: ${read.replicas} replicas of ${routes.length} groups compared byte for byte, ${read.rows} rows`,
  );
  stage.say(
    `audit: ${runs.size} runs, ${seats.segments} segments x classes; ${seats.sold} seat-segments sold, ${seats.held} held`,
  );
  return runs;
}
