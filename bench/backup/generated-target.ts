/**
 * A backup target that computes each object when it is read, and counts the requests that S3 would need. It has a segment for each second,
 * an erasure for each hour and a base for each day. The segments have the running counts of a busy day, but no log entries.
 */
import { closeSync, openSync, readFileSync, readSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { numbered } from '../../src/ops/backup/continuous/backup-store.js';
import type { Base } from '../../src/ops/backup/continuous/bases.js';
import { encrypt, parseKeys, SALT_BYTES } from '../../src/ops/backup/continuous/encryption.js';
import {
  encodeSegment,
  hashOf,
  type Point,
  type SegmentHeader,
} from '../../src/ops/backup/continuous/segments.js';
import type { Listed, Target } from '../../src/ops/backup/continuous/target.js';
import { TEST_KEY } from '../../src/ops/backup/continuous/testing/memory-target.js';

export const KEYS = parseKeys(TEST_KEY);
export const SEGMENTS_PER_DAY = 86_400;
export const SEGMENTS_PER_ERASURE = 3_600;
export const PURCHASES_PER_SEGMENT = 17;
const NAMES_PER_PAGE = 1_000;
const HASH_LENGTH = hashOf(Buffer.alloc(0)).length;

/** A real base of one piece, which is repeated for each day. */
export interface Template {
  readonly base: Base;
  readonly pieceBase64: string;
  readonly positions: SegmentHeader['positions'];
}

/** Pads after the end of the compressed stream, so that a listing knows the size of an object without computing it. */
const PADDED_BYTES = 8_192;
const stored = (path: string, plain: Uint8Array): Buffer =>
  encrypt(KEYS, path, Buffer.concat([deflateRawSync(plain)], PADDED_BYTES), Buffer.alloc(SALT_BYTES));
const STORED_BYTES = stored('', Buffer.alloc(0)).length;

function pointAt({ base }: Template, number: number): Point {
  const atMs = Math.floor(base.beganMs) + 1_000 * number;
  return { number, exact: true, beganMs: atMs, endedMs: atMs };
}

function segmentAt(template: Template, number: number, previous: string): Buffer {
  const point = pointAt(template, number);
  const keyframe = number - ((number - 1) % 60);
  const purchases = PURCHASES_PER_SEGMENT * number;
  const totals = {
    since: 1,
    resumed: 1,
    bytesBefore: (number - 1) * STORED_BYTES,
    writes: purchases,
    purchases,
    erasures: Math.floor(number / SEGMENTS_PER_ERASURE),
  };
  const positions = keyframe === number ? template.positions : [];
  return encodeSegment(
    {
      number,
      series: 1,
      previous,
      writtenMs: point.endedMs,
      keyframe,
      positions,
      point,
      lastExact: point,
      totals,
    },
    [],
  );
}

/** Stores the chain of hashes in a file, so that it does not count as memory of the measured process. */
export function prepareTarget(folder: string, template: Template, days: number): void {
  const hashes = Buffer.alloc(days * SEGMENTS_PER_DAY * HASH_LENGTH);
  for (let number = 1, hash = ''; number < days * SEGMENTS_PER_DAY; number += 1) {
    hash = hashOf(segmentAt(template, number, hash));
    hashes.write(hash, number * HASH_LENGTH);
  }
  writeFileSync(join(folder, 'hashes'), hashes);
  writeFileSync(join(folder, 'template.json'), JSON.stringify(template));
}

export class GeneratedTarget implements Target {
  readonly name = 'generated';
  readonly requests = { list: 0, get: 0, delete: 0 };
  readonly clusterId: string;
  readonly #template: Template;
  readonly #hashes: number;
  /** Has a 1 for each segment that exists, by number. */
  readonly #segments: Uint8Array;
  readonly #others = new Map<string, Buffer>();

  constructor(folder: string, days: number) {
    const template = JSON.parse(readFileSync(join(folder, 'template.json'), 'utf8')) as Template;
    const last = days * SEGMENTS_PER_DAY;
    this.#template = template;
    this.clusterId = template.base.manifest.clusterId;
    this.#hashes = openSync(join(folder, 'hashes'), 'r');
    this.#segments = new Uint8Array(last + 1).fill(1, 1);
    const add = (name: string, plain: Buffer): void =>
      void this.#others.set(`${this.clusterId}/${name}`, plain);
    for (let number = 1; number <= last; number += SEGMENTS_PER_DAY) {
      const first = pointAt(template, number);
      const base: Base = {
        ...template.base,
        number,
        series: 1,
        beganMs: first.beganMs,
        first,
        sizes: [STORED_BYTES],
      };
      add(`base/${numbered(number)}/manifest`, Buffer.from(JSON.stringify(base)));
      add(`base/${numbered(number)}/${numbered(0)}`, Buffer.from(template.pieceBase64, 'base64'));
    }
    for (let number = SEGMENTS_PER_ERASURE; number <= last; number += SEGMENTS_PER_ERASURE)
      add(`erasures/${numbered(number)}`, Buffer.from(JSON.stringify([`buyer-${number}`])));
  }

  get isEmpty(): boolean {
    return this.#others.size === 0 && !this.#segments.includes(1);
  }

  create(path: string): Promise<boolean> {
    return Promise.reject(new Error(`${path} cannot be created, because this target generates its objects`));
  }

  async get(path: string): Promise<Buffer | undefined> {
    this.requests.get += 1;
    const number = this.#segmentOf(path);
    const plain = this.#segments[number]
      ? segmentAt(this.#template, number, this.#hashBefore(number))
      : this.#others.get(path);
    return plain && stored(path, plain);
  }

  async *list(folder: string, after = ''): AsyncGenerator<Listed> {
    this.requests.list += 1;
    let listed = 0;
    for (const name of this.#names(folder, after)) {
      if (listed > 0 && listed % NAMES_PER_PAGE === 0) this.requests.list += 1;
      listed += 1;
      yield { name, bytes: name.endsWith('/') ? 0 : STORED_BYTES };
    }
  }

  async delete(paths: readonly string[]): Promise<void> {
    this.requests.delete += 1;
    for (const path of paths) if (!this.#others.delete(path)) this.#segments[this.#segmentOf(path)] = 0;
  }

  close(): void {
    closeSync(this.#hashes);
  }

  *#names(folder: string, after: string): Generator<string> {
    if (folder === `${this.clusterId}/log/`)
      for (let number = Number(after) + 1; number < this.#segments.length; number += 1)
        if (this.#segments[number]) yield numbered(number);
    const inside = [...this.#others.keys()].filter((path) => path.startsWith(folder));
    yield* new Set(
      inside.map((path) => path.slice(folder.length).replace(/\/.*/, '/')).filter((name) => name > after),
    );
  }

  /** Returns 0 for an object that is not a segment. */
  #segmentOf(path: string): number {
    return Number(/\/log\/(\d+)$/.exec(path)?.[1] ?? 0);
  }

  #hashBefore(number: number): string {
    const hash = Buffer.alloc(number === 1 ? 0 : HASH_LENGTH);
    readSync(this.#hashes, hash, 0, hash.length, (number - 1) * HASH_LENGTH);
    return hash.toString();
  }
}
