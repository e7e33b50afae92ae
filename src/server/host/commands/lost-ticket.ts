/** Checks a command that enters a ticket which a restore or a recovery has lost. It is the only sale that a stop of sales lets through. */
import { RailkvError } from '../../../proto/errors.js';
import type { pb } from '../../../proto/index.js';
import type { CallerRole } from '../../../proto/principal.js';

/**
 * The command must set `noPrice`, because that writes it to the audit log.
 * @throws RailkvError PERMISSION_DENIED or INVALID_REQUEST
 */
export function checkLostTicket(
  role: CallerRole,
  { noPrice }: pb.Routed,
  { purchase, confirm }: pb.Command,
): void {
  if (role !== 'operator')
    throw new RailkvError(
      'PERMISSION_DENIED',
      `the role ${role} may not enter lost tickets, only operator may: use a certificate or token with that role`,
      { metadata: { role, roles: 'operator' } },
    );
  const namesSeats = purchase?.passengers?.every(({ seat }) => seat) === true;
  if (noPrice && (confirm || (namesSeats && !purchase.holdMs && !purchase.fares.length))) return;
  throw new RailkvError(
    'INVALID_REQUEST',
    'a lost ticket is a sale without a hold or a price that names the seat of every passenger: use tickets.enterLost',
  );
}
