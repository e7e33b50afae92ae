/** The waiting rooms as the gateway offers them: with cached states, and with the check that a room admits a seller. */
import { passStanding, RailkvError, type Room } from '../../../client/index.js';
import { POLL_MS_MAX, parsePass, soonestTurnMs } from '../../../rules/orders/room-pass.js';
import { PublicError } from '../../sales/public-error.js';
import type { Buyer, Gateway } from '../gateway.js';
import type { Catalogue } from './catalogue.js';
import type { PassState } from './types.js';

export class WaitingRooms {
  constructor(
    private readonly gateway: Pick<Gateway, 'railkv' | 'clock'>,
    private readonly catalogue: Pick<Catalogue, 'room' | 'lastKnownRoom'>,
  ) {}

  /**
   * Returns the state of a waiting room.
   * @throws RailkvError ROOM_NOT_FOUND, also if the room has ended.
   */
  get(id: string): Promise<Room> {
    return this.catalogue.room(id);
  }

  /**
   * Puts the buyer into the queue of a waiting room.
   * @throws RailkvError ROOM_NOT_FOUND, or PERMISSION_DENIED for a seller that the room does not list.
   */
  async join({ name, seller }: Buyer, id: string): Promise<PassState> {
    const { rooms } = this.gateway.railkv;
    if (seller !== undefined) checkSeller(await rooms.get(id), seller);
    const { room, pass } = await rooms.join(id, { buyer: name });
    return this.#stateOf(room, pass);
  }

  /**
   * Returns the place of a pass, from the last known state of its room. Only an order checks the signature of a pass.
   *
   * An old state is better than a failure, because callers repeat a failed poll within seconds. A crowd that polls every 30 s would
   * then send many times as many requests, and keep a gateway that has fallen behind from catching up.
   * @throws RailkvError ROOM_NOT_FOUND, or PASS_REQUIRED if the pass is malformed or belongs to another room.
   */
  async standing(id: string, pass: string): Promise<PassState> {
    const known = this.catalogue.lastKnownRoom(id);
    const isOfPass = known !== undefined && known.serial === parsePass(pass)?.serial;
    return this.#stateOf(isOfPass ? known : await this.get(id), pass);
  }

  /**
   * Returns the least time until the turn of a pass, in milliseconds, if that turn is distant: it cannot come within the longest interval
   * of polls. The poll of such a pass has a low priority.
   */
  distantTurnMs(pass: string): number | undefined {
    const room = this.catalogue.lastKnownRoom(parsePass(pass)?.room ?? '');
    if (room === undefined) return undefined;
    const nowMs = this.gateway.clock.wallMs();
    const standing = passStanding(room, pass, nowMs);
    if (!('pollMs' in standing)) return undefined;
    // The queue may have advanced since its state was read.
    const turnMs =
      standing.state === 'early'
        ? room.opensMs - nowMs
        : soonestTurnMs(room, standing.ahead + 1) - room.ageMs;
    const leastMs = Math.min(turnMs, room.endsMs - nowMs);
    return leastMs >= POLL_MS_MAX ? leastMs : undefined;
  }

  /**
   * Returns the pass to send with an order. If a seller places the order, this method checks that the pass's room lists that seller,
   * because the order service sees only the gateway as its caller. If the room cannot be found, the seller's pass is not sent, so
   * that the service refuses the order if the train is sold in a waiting room.
   * @throws RailkvError PERMISSION_DENIED
   */
  async passOf({ seller }: Buyer, pass: string | undefined): Promise<string | undefined> {
    if (seller === undefined || pass === undefined) return pass;
    const fields = parsePass(pass);
    const rooms = await this.gateway.railkv.rooms.list();
    const room = rooms.find(({ id, serial }) => id === fields?.room && serial === fields.serial);
    if (room === undefined) return undefined;
    checkSeller(room, seller);
    return pass;
  }

  #stateOf(room: Room, pass: string): PassState {
    const standing = passStanding(room, pass, this.gateway.clock.wallMs());
    if (standing.state !== 'invalid') return { room, pass, standing };
    throw new RailkvError('PASS_REQUIRED', 'the pass is malformed or belongs to another waiting room', {
      metadata: { room: room.id },
    });
  }
}

/** A room admits only the sellers that it lists, because a seller can invent buyers, and each buyer is a chance in the lottery. */
function checkSeller({ id, sellers }: Room, seller: string): void {
  if (sellers.includes(seller)) return;
  const message = `the waiting room ${id} does not admit the seller ${seller}: ask the railway to list it`;
  throw new PublicError('PERMISSION_DENIED', message, { metadata: { room: id } });
}
