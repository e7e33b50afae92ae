/**
 * Reads the planted bugs, one patch per file in bugs/. The lines before the diff describe the bug, the property that must find it
 * and why, whether whole nodes or bare cores run, and the allowed faults. The property is chosen before anything runs. Two are
 * named only if either may fail first, which the Why line then explains.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FAULT_CLASSES, FAULT_KINDS, type FaultKind } from '../plan.js';
import { type FilePatch, parsePatch } from './patch.js';

/**
 * The kinds of cluster in which a bug can show: any, those with an ack quorum above or below a majority, those with services,
 * those with linked orders, typed calls, shared groups or a backup, or those with transactions, locks and the change feed.
 * Seeds that draw another kind are skipped.
 */
const PLACES = [
  'any',
  'largeAckQuorum',
  'smallAckQuorum',
  'services',
  'keys',
  'links',
  'typed',
  'shared',
  'backup',
] as const;
export type Where = (typeof PLACES)[number];

/**
 * `nodes` simulates whole clusters with clients. `core` simulates only Raft, and runs many more schedules in the same time.
 * `railway` simulates weeks of feeds, trains and payments. `overload` simulates a flood at one node.
 * `target` simulates backup processes at a target that damages its objects. `reverts` reverts a node to an image of its disk.
 * `lasting` lets faults last, and judges the status. `advice` follows its steps. `disasters` loses disks, and follows the manual.
 * `interruptions` interrupts the order service between two writes. `lookup` types what tickets show into every search.
 * `years` counts the rows of a railway over two years. `repeats` repeats request ids after hours. `timetables` changes a feed and its runs. `floor` opens the disks of older releases.
 */
const STAGES = [
  'nodes',
  'core',
  'railway',
  'overload',
  'target',
  'reverts',
  'lasting',
  'advice',
  'disasters',
  'interruptions',
  'lookup',
  'years',
  'repeats',
  'timetables',
  'floor',
] as const;
export type Stage = (typeof STAGES)[number];

export interface PlantedBug {
  /** The name of the patch file, without its extension. */
  readonly name: string;
  readonly what: string;
  /** One of these properties must find the bug. */
  readonly properties: readonly string[];
  readonly why: string;
  readonly runs: Stage;
  /**
   * The allowed kinds of fault. If undefined, each seed draws from all kinds. Only simulations of whole nodes use this.
   */
  readonly faults: readonly FaultKind[] | undefined;
  readonly where: Where;
  readonly files: readonly FilePatch[];
}

/**
 * @param root the project's root directory
 * @throws Error if a patch file is not a valid planted bug
 */
export function readCatalogue(root: string): PlantedBug[] {
  const folder = join(root, 'test/sim/planted/bugs');
  return readdirSync(folder)
    .filter((file) => file.endsWith('.patch'))
    .sort()
    .map((file) => readBug(file.slice(0, -'.patch'.length), readFileSync(join(folder, file), 'utf8')));
}

function readBug(name: string, text: string): PlantedBug {
  const field = (key: string): string => {
    const found = new RegExp(`^${key}: (.*)$`, 'm').exec(text)?.[1];
    if (found === undefined) throw new Error(`planted bug ${name} does not say its "${key}"`);
    return found.trim();
  };
  const choice = <Word extends string>(key: string, words: readonly Word[]): Word => {
    const said = field(key);
    const word = words.find((known) => known === said);
    if (word === undefined)
      throw new Error(`planted bug ${name}: "${key}: ${said}" is none of ${words.join(', ')}`);
    return word;
  };
  return {
    name,
    what: field('Bug'),
    properties: field('Property').split(' or '),
    why: field('Why'),
    runs: choice('Runs', STAGES),
    faults: faultsOf(name, field('Faults')),
    where: choice('Where', PLACES),
    files: parsePatch(text),
  };
}

/** Parses a list of fault kinds and classes, in the syntax of `--faults`. */
function faultsOf(name: string, text: string): FaultKind[] | undefined {
  if (text === 'all') return undefined;
  if (text === 'none') return [];
  const kinds = text.split(',').flatMap((word): readonly FaultKind[] => {
    const members = Object.entries(FAULT_CLASSES).find(([known]) => known === word)?.[1];
    if (members !== undefined) return members;
    const kind = FAULT_KINDS.find((known) => known === word);
    if (kind === undefined) throw new Error(`planted bug ${name} names a fault that does not exist: ${word}`);
    return [kind];
  });
  return FAULT_KINDS.filter((kind) => kinds.includes(kind));
}
