/** The option `--no-price`, without which a line that has fares sells only at its price. */
import type { Command } from '@commander-js/extra-typings';
import type { NoPriceOption, Reason } from '../../client/index.js';
import { PriceRequired } from '../../railway/sales/purchase.js';
import { CommandFailed } from '../../text/command-failed.js';
import { type OptionsOf, optionGroup } from '../options.js';

export const noPriceOption = optionGroup((command: Command) =>
  command.option(
    '--no-price',
    'for sellers and operators: sell without charging, even on a line that has fares; the audit log records it',
  ),
);

/** Converts `--no-price`, which commander stores as `price: false`, to SDK call options. The result is empty if the flag was not given. */
export const noPriceOf = ({ price }: Partial<OptionsOf<typeof noPriceOption>>): NoPriceOption =>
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
