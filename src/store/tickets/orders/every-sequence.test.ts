/** Money, a cancellation, a refund and the end of the time to pay meet at one order in every sequence, each of them twice, in one entry
 *  and in several. */
import { expect, it } from 'vitest';
import type { pb } from '../../../proto/index.js';
import { follow, MINUTE, report, T0 } from '../testing/commands.js';
import { encodeEntry } from '../testing/replica.js';
import { FARE, opened, PAY_BY, Sale } from '../testing/sale.js';

type Happening = 'paid' | 'cancelled' | 'refunded' | 'late';
const HAPPENINGS: readonly Happening[] = ['paid', 'cancelled', 'refunded', 'late'];

/** As services and buyers send it: a repetition has the same id. */
function commandOf(happening: Exclude<Happening, 'late'>, nowMs: number): pb.Command.$Properties {
  const envelope = { requestId: happening, notAfterMs: nowMs + 5 * MINUTE };
  if (happening === 'cancelled') return follow('cancel', 'o', envelope);
  if (happening === 'paid') return report('o', { paid: { payment: 'p1', amount: FARE, currency: 'CNY' } });
  const refund = follow('refund', 'o', envelope);
  return { ...refund, refund: { ...refund.refund, owed: FARE } };
}

function sequencesOf<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((first) =>
    sequencesOf(items.filter((each) => each !== first)).map((rest) => [first, ...rest]),
  );
}

/** @param lateMs how long after the time to pay the group comes to it  @param together what no clock parts is in one entry */
function play(sequence: readonly Happening[], lateMs: number, together: boolean): Sale {
  const sale = new Sale();
  sale.say(T0, opened);
  let nowMs = T0;
  let waiting: pb.Command.$Properties[] = [];
  const apply = (...commands: readonly pb.Command.$Properties[]) =>
    sale.replica.apply(
      encodeEntry(
        nowMs,
        commands.map((command) => ({ command })),
        { notes: true },
      ),
    );
  const applyWaiting = (): void => {
    if (together) apply(...waiting);
    else for (const command of waiting) apply(command);
    waiting = [];
  };
  for (const happening of sequence) {
    if (happening === 'late') {
      applyWaiting();
      nowMs = PAY_BY;
      apply();
      nowMs += lateMs;
      apply();
    } else waiting.push(commandOf(happening, nowMs), commandOf(happening, nowMs));
  }
  applyWaiting();
  return sale;
}

it.each([
  ['at once', 0],
  ['after nobody has closed its payment', 10 * MINUTE],
])('an order is one ticket, or all its money goes back, also when its time is over %s', (_, lateMs) => {
  const ends = new Set<string>();
  for (const sequence of sequencesOf(HAPPENINGS))
    for (const together of [true, false]) {
      const sale = play(sequence, lateMs, together);
      const { stands } = sale;
      const how = `${sequence.join(', ')}${together ? ', together' : ''}`;
      expect([how, 'sold paid', `${stands.split(',')[0]}, ${FARE} CNY owed`]).toContain(stands);
      expect([how, sale.order?.money?.paid]).toEqual([how, FARE]);
      ends.add(stands);
    }
  expect(ends).toContain('sold paid');
  expect(ends).toContain(`refunded paid, ${FARE} CNY owed`);
  expect(ends).toContain(`cancelled unpaid, ${FARE} CNY owed`);
});
