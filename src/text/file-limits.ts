/** The limits of all input files. docs/reference/limits.md has the same table, and a test compares the two. */

const [KIB, MIB, GIB] = [2 ** 10, 2 ** 20, 2 ** 30];

export interface FileLimit {
  /** The subject of a sentence such as "a logo may have at most 100 KiB". */
  readonly of: string;
  readonly max: number;
  readonly unit: string;
}

export const FILE_LIMITS = {
  textBytes: { of: 'a YAML file or a message template', max: MIB, unit: 'bytes' },
  yamlDepth: { of: 'a YAML file', max: 64, unit: 'levels of nesting' },
  yamlAliases: { of: 'a YAML file', max: 10_000, unit: 'anchors and aliases' },
  yamlValues: { of: 'a YAML file', max: 200_000, unit: 'keys and values, with its aliases expanded' },
  rowLength: { of: 'a row of a table', max: 65_536, unit: 'characters' },
  fareBytes: { of: 'a fare file', max: 64 * MIB, unit: 'bytes' },
  fareRows: { of: 'a fare file', max: 1_000_000, unit: 'rows' },
  fareCells: { of: 'a fare file', max: 20_000_000, unit: 'cells, counted as rows times columns' },
  fareText: { of: 'a fare file', max: 70_000_000, unit: 'characters in its cells' },
  workbookBytes: { of: 'an unpacked workbook', max: 256 * MIB, unit: 'bytes' },
  workbookDepth: { of: 'the XML of a workbook', max: 64, unit: 'levels of nesting' },
  workbookAttribute: { of: 'the XML of a workbook', max: 16_000_000, unit: 'characters in one attribute' },
  zipEntries: { of: 'a zip archive or a workbook', max: 10_000, unit: 'files' },
  feedBytes: { of: 'an unpacked table of a feed', max: 4 * GIB, unit: 'bytes' },
  feedLines: { of: 'a table of a feed or of opening times', max: 100_000_000, unit: 'lines' },
  repeatedTrains: { of: 'frequencies.txt', max: 200_000, unit: 'departures' },
  realtimeBytes: { of: 'an unpacked realtime feed', max: 32 * MIB, unit: 'bytes' },
  realtimeEntityBytes: { of: 'an entity of a realtime feed', max: MIB, unit: 'bytes' },
  credentialBytes: {
    of: 'a file of certificates, keys, tokens or withdrawals',
    max: 32 * MIB,
    unit: 'bytes',
  },
  savedBytes: { of: 'a recovery plan, snapshot manifest or ticket list', max: 256 * MIB, unit: 'bytes' },
  keyLine: { of: 'a line of a file of plain keys', max: 1_000_000, unit: 'characters' },
  logoBytes: { of: 'a logo', max: 100 * KIB, unit: 'bytes' },
} as const satisfies Record<string, FileLimit>;

/** Returns a limit's value, such as `64 MiB` or `10,000 files`. */
export function formatLimit({ max, unit }: FileLimit): string {
  if (unit !== 'bytes') return `${max.toLocaleString('en-US')} ${unit}`;
  if (max >= GIB) return `${max / GIB} GiB`;
  return max >= MIB ? `${max / MIB} MiB` : `${max / KIB} KiB`;
}

/** Returns the clause of an error message that states a limit. */
export const statedLimit = (limit: FileLimit): string => `${limit.of} may have at most ${formatLimit(limit)}`;
