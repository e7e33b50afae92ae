/** The commands that are sent before and after the stop. They bypass the SDK, so that the same bytes reach the nodes of any release. */
import { pb } from '../../../src/proto/index.js';
import { inRange, plainKey, runKey } from '../../../src/proto/keys.js';
import type { Cluster } from '../cluster.js';
import { LINE, notAfter, purchase } from '../sample-commands.js';
import type { SeededRandom } from '../seeded-random.js';

export const CALLER = 'counter';
export const RUNS = ['G1', 'G5'].map((train) => ({ line: LINE, train, date: '2026-12-02' }));
/** Its group gets no command after the stop, until the checks. */
export const IDLE_RUN = { line: 'huning', train: 'D1', date: '2026-12-02' };
export const KEY_PREFIX = 'key/';
export const COUNTER = 'seats';
export const COUNTER_START = 100_000;
export const HOLD_MS_MAX = 20_000;

export interface Sent {
  /** The encoded command in base64. */
  readonly bytes: string;
  /** Absent while no node has answered. */
  result?: string;
}

export const commandOf = ({ bytes }: Sent): pb.Command => pb.Command.decode(Buffer.from(bytes, 'base64'));

export const sentOf = (command: pb.Command.$Properties): Sent => ({
  bytes: Buffer.from(pb.Command.encode(command).finish()).toString('base64'),
});

export const put = (nowMs: number, requestId: string, key: string, value: string): Sent =>
  sentOf({ requestId, notAfterMs: notAfter(nowMs), kvPut: { key, value: Buffer.from(value) } });

/** Draws a command whose effect does not depend on the order of the others, except for the seats and the counter's value. */
export function drawCommand(random: SeededRandom, nowMs: number, id: string): Sent {
  const kind = random.pick(['party', 'party', 'hold', 'put', 'decrement'] as const);
  if (kind === 'put') return put(nowMs, id, `${KEY_PREFIX}${id}`, id);
  if (kind === 'decrement')
    return sentOf({ requestId: id, notAfterMs: notAfter(nowMs), kvDecrement: { key: COUNTER, by: 1 } });
  const holdMs = kind === 'hold' ? random.between(2_000, HOLD_MS_MAX) : 0;
  const single = purchase(nowMs, id, { run: random.pick(RUNS), holdMs });
  // The formats differ in the seats that they give a party.
  const passengers = Array.from({ length: random.between(1, 4) }, (_, at) => ({
    passengerId: `${id}.${at}`,
  }));
  return sentOf({ ...single, purchase: { ...single.purchase, passengers } });
}

export const seatsOf = (tickets: readonly { coach?: number | null; seat?: string | null }[]): string =>
  tickets.map(({ coach, seat }) => `${coach}-${seat}`).join();

export function resultOf({ refusal, order, kv }: pb.Answer.$Properties): string {
  if (refusal) return `refused with ${refusal.reason}`;
  return order ? seatsOf(order.tickets ?? []) : Buffer.from(kv?.value ?? []).toString();
}

/**
 * Sends a command once to every node that believes that it leads the command's group.
 * @returns the first answer, or undefined if none comes
 */
export async function send(cluster: Cluster, sent: Sent): Promise<pb.Answer.$Properties | undefined> {
  const { purchase, kvPut, kvDecrement } = commandOf(sent);
  const { line, train, date } = purchase?.run ?? {};
  const key = purchase ? runKey(line!, train!, date!) : plainKey((kvPut ?? kvDecrement)!.key);
  const calls = cluster.live().flatMap((node) =>
    node
      .replicas()
      .filter(
        ({ group, isLeader, meta: { range } }) =>
          group > 0 && isLeader && inRange(key, range.start, range.end),
      )
      .map(async ({ group }) => {
        const request = new pb.ExecuteRequest({
          routed: { group, maybeDone: true },
          command: Buffer.from(sent.bytes, 'base64'),
        });
        const caller = { id: CALLER, role: 'operator' } as const;
        const { answer } = await node.services.tickets.execute(caller, request, node.clock.wallMs() + 3_000);
        // The other group of a split has the key, and the command has had no effect.
        if (!answer || answer.unrecorded || answer.refusal?.reason === 'WRONG_GROUP')
          throw new Error('no answer');
        return answer;
      }),
  );
  return await Promise.any(calls).catch(() => undefined);
}

/** Repeats a command until it is answered. */
export async function sendUntilAnswered(cluster: Cluster, sent: Sent): Promise<pb.Answer.$Properties> {
  for (;;) {
    const answer = await send(cluster, sent);
    if (answer !== undefined) return answer;
    await new Promise<void>((resume) => cluster.time.at(cluster.time.nowMs + 200, resume));
  }
}

/** Sends a command once without waiting, and notes its result if one comes. */
export function sendAside(cluster: Cluster, sent: Sent): Sent {
  void send(cluster, sent).then((answer) => {
    if (answer !== undefined) sent.result = resultOf(answer);
  });
  return sent;
}
