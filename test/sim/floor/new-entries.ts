/** Checks the entries that the new nodes write, which are all that the recorded logs do not have. */
import { pb } from '../../../src/proto/index.js';
import type { SimNode } from '../cluster.js';
import type { SimEvent } from '../world.js';

/** The numbers are literal, so that a wrong number in the product is found. */
export const FLOOR = { level: 32, entryFormat: 23, placementFormat: 17 } as const;

export class NewEntries {
  readonly #recorded: ReadonlySet<string>;
  #isRaised = false;

  /** @param nodes Their disks must still be as they were recorded. */
  constructor(
    nodes: readonly SimNode[],
    private readonly fail: (property: string, message: string) => void,
  ) {
    const logs = nodes.flatMap(({ store }) => store.logs());
    this.#recorded = new Set(
      logs.flatMap(({ group, entries }) => entries.map(({ index, term }) => `${group}/${index}/${term}`)),
    );
  }

  /** @returns the step of the floor that the entry is, if it is one */
  see({
    group,
    index,
    term,
    data,
  }: Extract<SimEvent, { kind: 'applied' }>): 'rise' | 'migration' | undefined {
    // Raft's own empty entries have no format, and change no row.
    if (data.length === 0 || this.#recorded.has(`${group}/${index}/${term}`)) return undefined;
    const { format, isAllowed, step } = group === 0 ? readPlacementEntry(data) : readTicketEntry(data);
    const name = `entry ${index} of group ${group}`;
    if (step === 'rise') this.#isRaised = true;
    if (!this.#isRaised) this.fail('NothingBelowTheFloor', `${name} was written before the level rose`);
    if (!isAllowed) this.fail('NoOldFormat', `${name} was written in format ${format}`);
    return step;
  }
}

/** An entry without a command is a timer or a digest point, which has format 1 in every release. */
function readPlacementEntry(data: Uint8Array) {
  const { format, command } = pb.PlacementEntry.decode(data);
  const step = (command?.raiseLevel?.level ?? 0) >= FLOOR.level ? ('rise' as const) : undefined;
  return { format, isAllowed: command == null || format >= FLOOR.placementFormat, step };
}

/** Timers, digest points and splits keep their numbers, by which the previous release recognises them. */
function readTicketEntry(data: Uint8Array) {
  const { format, commands, purchases, migrateKeys, sweepKeys } = pb.CommandEntry.decode(data);
  const isBare = commands.length === 0 && purchases == null && !migrateKeys && !sweepKeys;
  const keepsNumber = isBare && [1, 2, 10].includes(format);
  const step = migrateKeys ? ('migration' as const) : undefined;
  return { format, isAllowed: keepsNumber || format >= FLOOR.entryFormat, step };
}
