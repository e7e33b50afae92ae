/** `railkv check --undo`: removes a check that was recorded by mistake. */

import type { Command } from '@commander-js/extra-typings';
import { UsageError } from '../../../text/usage-error.js';
import type { Invocation, Result } from '../../invocation.js';
import { type OptionsOf, optionGroup, requestIdOf, type requestIdOption } from '../../options.js';
import { orderOfReference } from './find-order.js';

export const undoOptions = optionGroup((command: Command) =>
  command
    .option('--reason <text>', "with --undo, the reason, which stays in the order's history")
    .option('--passenger <id>', 'with --undo, the passenger, if the order has several')
    .option('--buyer <id>', 'with --undo, the buyer, if several have this reference'),
);

type UndoFlags = OptionsOf<typeof undoOptions> & OptionsOf<typeof requestIdOption>;

export async function undoCheck(
  reference: string,
  values: UndoFlags,
  invocation: Invocation,
): Promise<Result> {
  const { reason } = values;
  if (!reason)
    throw new UsageError('--undo needs a reason', "add --reason TEXT, which stays in the order's history");
  const { buyer, tickets } = await orderOfReference(reference, values, invocation);
  const ids = tickets.map(({ passengerId }) => passengerId);
  const passenger = values.passenger ?? (ids.length === 1 ? ids[0] : undefined);
  if (passenger === undefined)
    throw new UsageError(
      `the order has ${ids.length} tickets`,
      `add --passenger with one of ${ids.join(', ')}`,
    );
  const { staff } = await invocation.client();
  const { replayed } = await staff.undoCheck(reference, {
    ...invocation.call,
    ...requestIdOf(values),
    buyer,
    passenger,
    reason,
  });
  return {
    human: `undid the check of passenger ${passenger} in ${reference}\n`,
    json: { reference, buyer, passenger, reason },
    replayed,
  };
}
