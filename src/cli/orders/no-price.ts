/**
 * Keeps the ticket commands from giving a seat away by accident. On a line that has fares, they sell without a price only with
 * `--no-price`.
 */
import type { Command } from 'commander';
import type { CallOptions, Line, NoPriceOption, RailkvClient } from '../../client/index.js';

export interface NoPriceValues {
  /** Commander stores `--no-price` as `price: false`. */
  readonly price?: boolean;
}

export const noPriceOption = (command: Command): Command =>
  command.option(
    '--no-price',
    'for sellers and operators: sell without charging, even on a line that has fares; the audit log records it',
  );

/** Converts `--no-price` to SDK call options. The result is empty if the flag was not given. */
export const noPriceOf = ({ price }: NoPriceValues): NoPriceOption =>
  price === false ? { noPrice: true } : {};

/** The last part of the advice after a refusal. */
export const OR_NO_PRICE = 'staff can sell without charging by repeating the command with --no-price';

/** Reads the cluster's record of whether a line has fares. It needs no order service, and every role may read it. */
export async function faresOfLine(
  client: RailkvClient,
  line: string,
  call: CallOptions,
): Promise<Line['fares']> {
  return (await client.tickets.lines(call)).find((each) => each.line === line)?.fares;
}
