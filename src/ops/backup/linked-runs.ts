/**
 * Finds the runs that are old enough for the archive, but share a booking with a younger run. They must stay in the store, because a
 * refund of the younger ticket needs the payment and the change fees of the other orders.
 */

import {
  type CallOptions,
  parseOrderReference,
  type RailkvClient,
  RailkvError,
  type RunKey,
} from '../../client/index.js';
import { inParallel } from '../../env/in-parallel.js';
import { runPath } from '../../rules/trains/run-path.js';
import type { LineDay } from './archive-files.js';

const CONCURRENCY = 8;
const ABSENT: ReadonlySet<string> = new Set(['RUN_RETIRED', 'RUN_NOT_FOUND', 'LINE_NOT_FOUND']);

interface RunReader {
  readonly tickets: Pick<RailkvClient['tickets'], 'run' | 'runs'>;
  readonly staff: Pick<RailkvClient['staff'], 'orders'>;
}

/** Returns the trains of a line and date whose runs certainly have no orders. */
export async function emptyTrains(
  { tickets }: RunReader,
  { line, date }: LineDay,
  call: CallOptions,
): Promise<Set<string>> {
  const runs = await Array.fromAsync(
    tickets.runs(line, { ...call, read: 'linearizable', date, empty: 'mark' }),
  );
  return new Set(runs.filter(({ empty }) => empty).map(({ run }) => run.train));
}

function ignoreAbsence(error: unknown): false {
  if (error instanceof RailkvError && ABSENT.has(error.reason)) return false;
  throw error;
}

/**
 * Links are followed from order to order, and not from run to run, because return trips would otherwise chain all runs together.
 * @param old All runs that are old enough, by line and date. Every other run in the store counts as young.
 * @returns the name of a young run, by the name of each old run that has to stay for it
 */
export async function runsLinkedToYounger(
  client: RunReader,
  old: readonly (LineDay & { readonly runs: readonly RunKey[] })[],
  call: CallOptions,
): Promise<Map<string, string>> {
  const { tickets, staff } = client;
  const read = { ...call, read: 'linearizable' } as const;
  const oldNames = new Set(old.flatMap(({ runs }) => runs.map(runPath)));
  const isStored = new Map<string, Promise<boolean>>();
  const isYoung = async ({ line, train, date }: RunKey): Promise<boolean> => {
    const run = { line, train, date };
    const name = runPath(run);
    if (oldNames.has(name)) return false;
    const known = isStored.getOrInsertComputed(name, () =>
      tickets.run(run, read).then(() => true, ignoreAbsence),
    );
    return await known;
  };

  const kept = new Map<string, string>();
  const visited = new Set<string>();
  const keepBooking = async (reference: string, young: string): Promise<void> => {
    const address = parseOrderReference(reference);
    if (address === undefined || !oldNames.has(runPath(address)) || visited.has(reference)) return;
    visited.add(reference);
    const keep = async (): Promise<void> => {
      for await (const { links = [] } of staff.orders(address, { ...read, orderId: address.orderId })) {
        kept.set(runPath(address), young);
        for (const link of links) await keepBooking(link.reference, young);
      }
    };
    await keep().catch(ignoreAbsence);
  };

  const search = async (run: RunKey): Promise<void> => {
    for await (const { reference, links = [] } of staff.orders(run, { ...read, onlyLinked: true }))
      for (const other of links.flatMap((link) => parseOrderReference(link.reference) ?? [])) {
        if (!(await isYoung(other))) continue;
        kept.set(runPath(run), runPath(other));
        if (links.length > 1) await keepBooking(reference, runPath(other));
      }
  };
  await inParallel(old, CONCURRENCY, async (day) => {
    const empty = await emptyTrains(client, day, call);
    for (const run of day.runs) if (!empty.has(run.train)) await search(run).catch(ignoreAbsence);
  });
  return kept;
}
