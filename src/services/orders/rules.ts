/**
 * Parses the railway's order rules from YAML: payment deadlines, per-buyer limits and refund fees. The defaults are those of
 * 12306, China Railway's booking system.
 */
import { z } from 'zod';
import { FileError } from '../../text/file-error.js';
import { formatDuration, parseDuration } from '../../text/quantities.js';
import { isTimezone } from '../../text/time-zones.js';
import { parseYaml } from '../../text/yaml-file.js';

/** These two limits are imposed by the store. */
const PASSENGERS_MAX = 5;
const HOLD_MS_MAX = 24 * 3_600_000;

const duration = z
  .string({ error: 'must be a duration, such as 30m, 48h or 8d' })
  .transform((text) => parseDuration(text))
  .refine((ms) => ms !== undefined, 'is not a valid duration: use a value such as 30m, 48h or 8d')
  .transform((ms) => ms ?? 0);
const timeToPay = duration.refine(
  (ms) => ms >= 60_000 && ms <= HOLD_MS_MAX,
  `must be between 1m and ${formatDuration(HOLD_MS_MAX)}, the longest time that seats can be held`,
);
const count = (max: number) =>
  z.int({ error: 'must be a whole number' }).min(0, 'is below 0').max(max, `is more than ${max}`);
const timezone = z
  .string()
  .refine(isTimezone, 'is not a valid time zone: use a name such as Asia/Shanghai or Europe/Berlin');

/** A table by time before departure. The first row whose `before` does not exceed the remaining time applies. */
const byTimeLeft = <T extends z.ZodType<{ readonly before: number }>>(row: T) =>
  z
    .array(row)
    .min(1, 'must have at least one row')
    .refine(
      (rows) => rows.every(({ before }, at) => before < (rows[at - 1]?.before ?? Number.POSITIVE_INFINITY)),
      'is not in order: sort the rows by before, longest first and without duplicates',
    )
    .refine(
      (rows) => rows.at(-1)?.before === 0,
      'does not cover the time just before departure: end with before: 0m',
    );

const rulesSchema = z
  .strictObject({
    /** How long seats are held for payment. */
    timeToPay: byTimeLeft(z.strictObject({ before: duration, time: timeToPay })).default([
      { before: 2 * 3_600_000, time: 30 * 60_000 },
      { before: 0, time: 10 * 60_000 },
    ]),
    passengersAnOrder: count(PASSENGERS_MAX).min(1, 'is below 1').default(PASSENGERS_MAX),
    /** How many unpaid orders a buyer may have at the same time. */
    unpaidOrders: count(1_000).min(1, 'is below 1').default(1),
    /** A buyer with this many cancelled or expired orders in one calendar day cannot order again until the next day. */
    droppedADay: count(1_000).min(1, 'is below 1').default(3),
    /** The percentage of the fare that the railway keeps when a ticket is refunded. */
    refundFee: byTimeLeft(
      z.strictObject({
        before: duration,
        percent: z.number().min(0, 'is below 0').max(100, 'is more than 100'),
      }),
    ).default([
      { before: 8 * 86_400_000, percent: 0 },
      { before: 48 * 3_600_000, percent: 5 },
      { before: 24 * 3_600_000, percent: 10 },
      { before: 0, percent: 20 },
    ]),
    /** A refund is free within `afterPaying` of the payment and at least `before` ahead of departure, up to `aDay` times a day. */
    freeRefund: z
      .strictObject({ afterPaying: duration, before: duration, aDay: count(1_000) })
      .default({ afterPaying: 30 * 60_000, before: 4 * 3_600_000, aDay: 1 }),
    /** The time zone in which the daily limits reset at midnight. */
    timezone: timezone.default('Asia/Shanghai'),
  })
  .nullish()
  .transform((rules) => rules ?? undefined);

export type Rules = Readonly<NonNullable<z.output<typeof rulesSchema>>>;

export const DEFAULT_RULES: Rules = readRules('{}', 'defaults');

/**
 * @param path Used only in error messages.
 * @throws FileError
 */
export function readRules(text: string, path: string): Rules {
  // Reject an empty file, because an editor can leave it empty for a moment while saving. To get the defaults, configure no file.
  if (text.trim() === '')
    throw new FileError([`${path}:1:1: the file is empty: see examples/order-rules.yaml for an example`]);
  return parseYaml(text, path, rulesSchema) ?? DEFAULT_RULES;
}

/** How long seats are held for payment when departure is `leftMs` away. A hold never lasts beyond departure. */
export function timeToPayMs(rules: Rules, leftMs: number): number {
  return Math.min(leftMs, rowAt(rules.timeToPay, leftMs)?.time ?? 0);
}

/** Returns the row that applies when departure is `leftMs` away. */
export function rowAt<T extends { readonly before: number }>(
  rows: readonly T[],
  leftMs: number,
): T | undefined {
  return rows.find(({ before }) => leftMs >= before);
}
