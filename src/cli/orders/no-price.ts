/** The option `--no-price`, without which a line that has fares sells only at its price. */
import type { Command } from 'commander';
import type { NoPriceOption, Reason } from '../../client/index.js';
import { PriceRequired } from '../../railway/sales/purchase.js';
import { CommandFailed } from '../../text/command-failed.js';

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

/** Adds the next step to a refusal for want of a price. Any other error is returned as it is. */
export function adviseOnPrice(error: unknown, next: (reason: Reason) => string): unknown {
  if (!(error instanceof PriceRequired)) return error;
  return new CommandFailed(error.reason, error.message, {
    next: `${next(error.reason)}; staff can sell without charging by repeating the command with --no-price`,
    metadata: error.metadata,
    cause: error,
  });
}
