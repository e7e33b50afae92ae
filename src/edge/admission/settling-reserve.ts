/**
 * The capacity that a full node keeps for payments, cancellations and refunds. Only the services and operators may use it, because any
 * buyer could otherwise fill it with cancellations of orders that do not exist.
 */
import type { pb } from '../../proto/index.js';
import type { CallerRole } from '../../proto/principal.js';
import { SERVICES } from '../../proto/roles.js';
import { bodyField, settles } from './command-kind.js';

/** The reads in progress beyond the admission limit. At 100 ms each, they serve 5,000 settlements a second. */
export const RESERVED_READS_MAX = 512;
/** The reserve of a group's queue, as a share of its limits. */
const QUEUE_SHARE = 0.25;

/** @param request Returns the decoded request of a `read`. It is called only for a role that may use the reserve. */
export const isSettlingRead = (role: CallerRole, request: () => unknown): boolean =>
  SERVICES.includes(role) && (request() as { read?: pb.ReadOptions | null }).read?.settles === true;

/**
 * The reserve of a group's queue, for as long as the queue stays full. It counts its own commands, because the last batch of sales may
 * have overshot the limit by more than the reserve.
 */
export class QueueReserve {
  #commands: number;
  #bytes: number;

  constructor(commandsMax: number, bytesMax: number) {
    this.#commands = commandsMax * QUEUE_SHARE;
    this.#bytes = bytesMax * QUEUE_SHARE;
  }

  /** Returns whether an encoded command may join the queue, and counts it if so. */
  take(role: CallerRole, command: Uint8Array): boolean {
    if (this.#commands <= 0 || this.#bytes <= 0) return false;
    if (!SERVICES.includes(role) || !settles(bodyField(command))) return false;
    this.#commands -= 1;
    this.#bytes -= command.length;
    return true;
  }
}
