/**
 * Measures the CPU time that a replica spends on one purchase: decoding and applying large entries, and encoding rows. CPU time
 * is used because other load on the machine hardly affects it.
 *
 * Run `npm run build`, then `node dist/bench/apply.js [commands per entry] [purchases] [told | priced]`. With `told`, orders
 * record their changes for notifications. With `priced`, they are also holds that wait for a payment.
 */
import { pb } from '../src/proto/index.js';
import { ENTRY_FORMAT_MAX } from '../src/proto/versions.js';
import { STORE_LIMITS } from '../src/store/limits.js';
import { MemoryDisk } from '../src/store/memory/memory-disk.js';
import { ZERO_DIGEST } from '../src/store/state/digest.js';
import { GroupState } from '../src/store/state/group-state.js';
import { metaOf, testEnv } from '../src/store/testing/world.js';
import { CommandEntry } from '../src/store/tickets/commands/command-entry.js';
import { newMachine, WHOLE_RANGE } from '../src/store/tickets/testing/replica.js';

const perEntry = Number(process.argv[2] ?? 500);
const purchases = Number(process.argv[3] ?? 100_000);
const kind = process.argv[4] ?? 'plain';
const STOPS = 33;
const NOW_MS = Date.parse('2026-12-01T00:00:00Z');

const env = testEnv();
const engine = await new MemoryDisk().openEngine('state', { create: true });
const range = { start: new Uint8Array(), end: new Uint8Array() };
const parts = { engine, env, limits: STORE_LIMITS, chainAt: async () => 0, onCheckpoint: () => undefined };
const store = new GroupState(parts, { ...metaOf(2, 'jinghu', { range }), chain: 0, digest: ZERO_DIGEST });
const machine = newMachine(2, store, WHOLE_RANGE);
const run = { line: 'jinghu', train: 'G1', date: '2026-12-02' };
let index = 1;

function entryOf(commands: readonly pb.Command.$Properties[]): Uint8Array {
  const entry = new CommandEntry(ENTRY_FORMAT_MAX, 1);
  for (const command of commands) {
    const bytes = pb.Command.encode(command).finish();
    entry.add(
      { caller: 'buyer-1', seller: '' },
      bytes,
      false,
      command.purchase ? new pb.Command(command) : undefined,
    );
  }
  return entry.encode({ timeMs: NOW_MS, latestMs: 0, nameDigest: false, notes: kind !== 'plain' });
}

async function apply(data: Uint8Array): Promise<readonly pb.Answer.$Properties[]> {
  for (let missing = machine.missing(data); missing.length > 0; missing = machine.missing(data))
    for (const bucket of missing) Array.from(machine.adopt(bucket, await store.load(bucket)));
  index += 1;
  return machine.apply({ group: 2, index, term: 1 }, data);
}

const stops = Array.from({ length: STOPS }, (_, i) => ({
  station: `S${i}`,
  name: `Station ${i}`,
  arrivalS: 86_400 + i * 600,
  departureS: 86_400 + i * 600 + (i === STOPS - 1 ? 0 : 60),
}));
const coaches = Array.from({ length: 16 }, (_, i) => ({
  number: i + 1,
  class: 'second',
  rows: 50,
  letters: 'ABCDF',
  windows: 'AF',
  aisles: 'CD',
}));
const notAfterMs = NOW_MS + 60_000;
const [published] = await apply(
  entryOf([
    {
      requestId: 'publish',
      notAfterMs,
      publish: { run, stops, coaches, dayStartMs: NOW_MS, timezone: 'UTC' },
    },
  ]),
);
if (published?.refusal) throw new Error(`not published: ${published.refusal.reason}`);

const entries: Uint8Array[] = [];
for (let at = 0; at < purchases; at += perEntry)
  entries.push(
    entryOf(
      Array.from({ length: perEntry }, (_, i) => {
        const n = at + i;
        const from = (n * 7) % (STOPS - 1);
        return {
          requestId: `01J${String(n).padStart(23, '0')}`,
          notAfterMs,
          purchase: {
            run,
            fromStop: from,
            toStop: from + 1,
            fromStation: `S${from}`,
            toStation: `S${from + 1}`,
            class: 'second',
            passengers: [{ passengerId: `passenger-${n}` }],
            ...(kind === 'priced' && { holdMs: 1_800_000, fares: [55_300], currency: 'CNY' }),
          },
        };
      }),
    ),
  );

const bytesBefore = process.memoryUsage().heapUsed;
const before = process.cpuUsage();
let sold = 0;
let answerBytes = 0;
let encodeUs = 0;
for (const data of entries) {
  const answers = await apply(data);
  for (const answer of answers) if (answer.order) sold += 1;
  const start = process.cpuUsage();
  const outcomes = answers.map((answer, sequence) => ({ sequence, answer }));
  answerBytes += pb.OutcomeBatch.encode({ outcomes }).finish().length;
  const { user, system } = process.cpuUsage(start);
  encodeUs += user + system;
}
const { user, system } = process.cpuUsage(before);
const us = (user + system - encodeUs) / sold;
process.stdout.write(
  `${sold} sold, ${perEntry} an entry: ${us.toFixed(1)} us of CPU to apply one, ${(encodeUs / sold).toFixed(1)} us to encode its answer of ${Math.round(answerBytes / sold)} bytes; heap +${Math.round((process.memoryUsage().heapUsed - bytesBefore) / sold)} bytes a sale\n`,
);
