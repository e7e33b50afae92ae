/** The objects at a simulated backup target, with the simulator's own record of which points they can restore. */
import { createHash } from 'node:crypto';
import { inflateRawSync } from 'node:zlib';
import { type Base, pieceName } from '../../../src/ops/backup/continuous/bases.js';
import { decrypt, parseKeys } from '../../../src/ops/backup/continuous/encryption.js';
import { type Point, type SegmentHeader, segmentName } from '../../../src/ops/backup/continuous/segments.js';
import { TEST_KEY } from '../../../src/ops/backup/continuous/testing/memory-target.js';
import type { SeededRandom } from '../seeded-random.js';

export const CLUSTER_ID = 'sim';
const KEYS = parseKeys(TEST_KEY);

export class Storage {
  readonly objects = new Map<string, Buffer>();
  /** The objects that no process has deleted, and that were undamaged at the last call of `admitDamage`. */
  readonly #intact = new Set<string>();
  readonly #damaged = new Set<string>();
  readonly #bases = new Map<string, Base>();
  readonly #headers = new Map<string, SegmentHeader>();
  readonly #hashes = new Map<string, string>();

  constructor(private readonly random: SeededRandom) {}

  created(path: string, bytes: Buffer): void {
    this.#intact.add(path);
    this.#damaged.delete(path);
    const plain = inflateRawSync(decrypt(KEYS, path, bytes));
    this.#hashes.set(path, createHash('sha256').update(plain).digest('base64url'));
    if (path.endsWith('/manifest')) this.#bases.set(path, JSON.parse(String(plain)) as Base);
    if (path.includes('/log/'))
      this.#headers.set(
        path,
        JSON.parse(plain.toString('utf8', 4, 4 + plain.readUInt32BE())) as SegmentHeader,
      );
  }

  deleted(path: string): void {
    this.#intact.delete(path);
  }

  /** Loses or truncates one object. Bases and new objects are preferred, because most points depend on them. */
  damage(): string {
    const { random, objects } = this;
    const kind = random.pick([/\/base\/\d+\/\d/, /\/base\//, /\/log\//, /./]);
    const paths = [...objects.keys()].filter((path) => kind.test(path));
    if (paths.length === 0) return 'nothing is damaged';
    const path = random.pick(paths.slice(-random.pick([1, 5, paths.length])));
    const bytes = objects.get(path)!;
    this.#damaged.add(path);
    if (random.chance(0.5)) objects.delete(path);
    else objects.set(path, bytes.subarray(0, random.between(0, bytes.length - 1)));
    return `${path} is ${objects.has(path) ? 'truncated' : 'lost'}`;
  }

  /** Ends the time in which the damage so far counts as recent. */
  admitDamage(): void {
    for (const path of this.#damaged) this.#intact.delete(path);
    this.#damaged.clear();
  }

  /** The exact points that were ever written with a number in this range. */
  pointsBetween(first: number, last: number): Point[] {
    return [...this.#headers.values()].flatMap(({ point }) =>
      point?.exact && point.number >= first && point.number <= last ? [point] : [],
    );
  }

  /** Whether the next segment continues another one with this number, which happens if a second process replaces a lost segment. */
  isDeadEnd(number: number): boolean {
    const previous = this.#headers.get(`${CLUSTER_ID}/${segmentName(number + 1)}`)?.previous;
    return Boolean(previous) && previous !== this.#hashes.get(`${CLUSTER_ID}/${segmentName(number)}`);
  }

  /** The exact points that have an intact base, and intact segments since that base began. */
  restorable({ ignoresRecentDamage = false } = {}): Set<Point> {
    const points = new Set<Point>();
    const isIntact = (path: string): boolean =>
      this.#intact.has(path) && (ignoresRecentDamage || !this.#damaged.has(path));
    const has = (name: string): boolean => isIntact(`${CLUSTER_ID}/${name}`);
    for (const [path, base] of this.#bases) {
      const pieces = Array.from({ length: base.pieces }, (_, piece) => pieceName(base.number, piece));
      if (!isIntact(path) || !pieces.every(has)) continue;
      for (let { number } = base; has(segmentName(number)); number += 1) {
        const { series, point } = this.#headers.get(`${CLUSTER_ID}/${segmentName(number)}`)!;
        if (series !== base.series) break;
        if (point?.exact && number >= base.first.number) points.add(point);
        if (this.isDeadEnd(number)) break;
      }
    }
    return points;
  }
}
