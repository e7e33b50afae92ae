/** `railkv check --undo`: removes a check that was recorded by mistake. */
import { UsageError } from '../../../text/usage-error.js';
import type { Invocation, Result } from '../../invocation.js';
import { requestIdOf } from '../../options.js';
import { orderOfReference } from './find-order.js';

export interface UndoValues {
  readonly passenger?: string;
  readonly reason?: string;
  readonly buyer?: string;
  readonly requestId?: string;
}

export async function undoCheck(
  reference: string,
  values: UndoValues,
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
  await staff.undoCheck(reference, { ...invocation.call, ...requestIdOf(values), buyer, passenger, reason });
  return {
    human: `undid the check of passenger ${passenger} in ${reference}\n`,
    json: { reference, buyer, passenger, reason },
  };
}
