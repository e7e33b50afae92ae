/** Derives an input from a valid sample by a few random edits. */
import type { TestRandom } from '../../src/env/seeded-random.js';

/** Pieces that mean something in one of the formats, or that a parser is likely to mishandle. */
const PIECES: readonly Buffer[] = [
  ...`" ' , ; | : - . / \\ [ ] { } < > & * ? # % ! = @ ( ) _ 0 a é 京 ß İ 😀 ٣ ： € \u0301 \u00ad \u00a0 \u202e \ufeff`.split(
    ' ',
  ),
  ...[
    '',
    ' ',
    '\t',
    '\n',
    '\r',
    '\0',
    ': ',
    '- ',
    '---\n',
    '&a ',
    '*a ',
    '<<: ',
    '!!binary ',
    '!!set ',
    '%YAML 1.1\n---\n',
  ],
  ...'-1 -0 00 0.5 1,5 1e9 1e999 .inf NaN 65536 2147483648 4294967296 9007199254740993 99999999999999999999999'.split(
    ' ',
  ),
  ...'null true [] {} __proto__ constructor toString {x} {{x}} <a> </a> &#0; &x; XFD1048576'.split(' '),
  ...'00:00:00 24:00:00 999:59:59 00000000 99991231 20260229 0001-01-01 275760-09-14 Etc/GMT+12'.split(' '),
]
  .map((piece) => Buffer.from(piece))
  .concat(
    ['ff', '80', '7f', 'ffffffff', '7fffffff', 'ffffffff0f', 'ffffffffffffffffff01', 'fffe', 'eda080'].map(
      (hex) => Buffer.from(hex, 'hex'),
    ),
  );

/** A repetition stays just below the longest row of a table, so that it reaches the code behind that check. */
const REPEATED_BYTES_MAX = 60_000;

type Edit = (bytes: Buffer, at: number, random: TestRandom, other: Buffer) => Buffer;

const spliced = (bytes: Buffer, from: number, to: number, piece: Uint8Array): Buffer =>
  Buffer.concat([bytes.subarray(0, from), piece, bytes.subarray(to)]);

const pieceOf = (random: TestRandom): Buffer => random.pick(PIECES)!;

/** Returns the ends of the run of bytes around `at` that pass a test. */
function around(bytes: Buffer, at: number, isInside: (byte: number) => boolean): [from: number, to: number] {
  let [from, to] = [at, at];
  while (from > 0 && isInside(bytes[from - 1]!)) from -= 1;
  while (to < bytes.length && isInside(bytes[to]!)) to += 1;
  return [from, to];
}

const wordAt = (bytes: Buffer, at: number) =>
  around(bytes, at, (byte) => /[\w.]/.test(String.fromCharCode(byte)));

function lineAt(bytes: Buffer, at: number): [from: number, to: number] {
  const [from, to] = around(bytes, at, (byte) => byte !== 10);
  return [from, to + 1];
}

const repeated = (piece: Buffer, random: TestRandom): Buffer =>
  Buffer.concat(
    Array<Buffer>(Math.ceil(REPEATED_BYTES_MAX / (piece.length + 1) / random.pick([1, 1, 30, 1_000])!)).fill(
      piece,
    ),
  );

const EDITS: readonly Edit[] = [
  (bytes, at, random) => spliced(bytes, at, at + 1, Uint8Array.of((bytes[at] ?? 0) ^ (1 << random.below(8)))),
  (bytes, at, random) => spliced(bytes, at, at + 1, Uint8Array.of(random.below(256))),
  (bytes, at, random) => spliced(bytes, at, at + 1 + random.below(16), Buffer.alloc(0)),
  (bytes, at) => bytes.subarray(0, at),
  (bytes, at, random) => spliced(bytes, at, at, pieceOf(random)),
  (bytes, at, random) => {
    const piece = pieceOf(random);
    return spliced(bytes, at, at + piece.length, piece);
  },
  (bytes, at, random) => spliced(bytes, ...wordAt(bytes, at), pieceOf(random)),
  (bytes, at, random) =>
    spliced(bytes, ...wordAt(bytes, at), bytes.subarray(...wordAt(bytes, random.below(bytes.length)))),
  (bytes, at) => spliced(bytes, ...lineAt(bytes, at), Buffer.alloc(0)),
  (bytes, at, random, other) => {
    const [from] = lineAt(bytes, at);
    return spliced(bytes, from, from, other.subarray(...lineAt(other, random.below(other.length))));
  },
  (bytes, at, random) => {
    const line = lineAt(bytes, at);
    const pieces = [pieceOf(random), bytes.subarray(at, at + 1 + random.below(8)), bytes.subarray(...line)];
    const kind = random.below(pieces.length);
    const place = kind === 2 ? line[0] : at;
    return spliced(
      bytes,
      place,
      place,
      Buffer.concat([repeated(pieces[kind]!, random), kind === 0 ? pieceOf(random) : Buffer.alloc(0)]),
    );
  },
];

/** @param other Another sample of the same parser, from which lines may be copied. */
export function mutate(sample: Buffer, other: Buffer, random: TestRandom): Buffer {
  let bytes = sample;
  for (let edits = random.pick([1, 1, 1, 2, 2, 4])!; edits > 0; edits -= 1)
    bytes = random.pick(EDITS)!(
      bytes,
      random.below(bytes.length + 1),
      random,
      random.chance(0.5) ? other : bytes,
    );
  return bytes;
}
