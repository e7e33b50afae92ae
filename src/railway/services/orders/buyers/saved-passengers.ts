/**
 * Stores the passengers that a buyer has saved for later orders, in the plain key `railkv/passengers/BUYER`. Each has a label and a
 * passenger id. The id is a keyed hash (`passenger-ids.ts`), so the document number is not stored.
 */

import { z } from 'zod';
import type { CallOptions, KvApi, SavedPassenger } from '../../../../client/index.js';
import { updateJson } from '../../../../client/kv/stored-records.js';
import { parseJson } from '../../../../env/json.js';
import { RailkvError } from '../../../../proto/errors.js';
import type { pb } from '../../../../proto/index.js';
import { serviceKey } from '../../../../rules/cluster/service-records.js';
import { PASSENGER_KIND, PASSENGER_KIND_SHAPE } from '../../../../rules/orders/passenger-choices.js';
import { isLabel, LABEL_SHAPE, SAVED_PASSENGERS_MAX } from '../../../sales/rules/passenger-rules.js';
import { invalid } from '../order-intent.js';
import type { PassengerIds } from './passenger-ids.js';

/** The maximum number of compare-and-set attempts when the same list is being changed concurrently. */
const TRIES_MAX = 10;
const ID_SHAPE = /^[^\p{Cc}\p{Cs}]{1,64}$/u;

const storedSchema = z.array(
  z.object({ id: z.string(), label: z.string(), kind: z.string().exactOptional() }),
);

export const savedPassengersKey = (buyer: string): string => serviceKey('passengers/', buyer);

/** A value that is not a list counts as an empty list, so that the buyer's next change replaces it. */
export function decodeSavedPassengers(value: Uint8Array | undefined): readonly SavedPassenger[] {
  return storedSchema.safeParse(parseJson(value)).data ?? [];
}

export class SavedPassengers {
  constructor(
    private readonly kv: Pick<KvApi, 'get' | 'compareAndSet'>,
    private readonly ids: Pick<PassengerIds, 'of'>,
  ) {}

  async list(buyer: string, call: CallOptions): Promise<readonly SavedPassenger[]> {
    const stored = await this.kv.get(savedPassengersKey(buyer), { ...call, read: 'linearizable' });
    return decodeSavedPassengers(stored?.value);
  }

  /**
   * Removes and saves passengers atomically. A passenger who is already saved gets the new label and kind.
   * @throws RailkvError INVALID_REQUEST or SERVER_BUSY
   */
  async update(
    buyer: string,
    { save, removeIds }: pb.UpdatePassengersRequest,
    call: CallOptions,
  ): Promise<readonly SavedPassenger[]> {
    checkCount(save.length);
    const added = await Promise.all(save.map((each) => this.#identified(each, call)));
    let after: readonly SavedPassenger[] = [];
    const apply = (stored: Uint8Array | undefined): readonly SavedPassenger[] | undefined => {
      const before = decodeSavedPassengers(stored);
      const kept = before.filter(({ id }) => !removeIds.includes(id));
      after = [...new Map([...kept, ...added].map((each) => [each.id, each])).values()];
      checkCount(after.length);
      return JSON.stringify(after) === JSON.stringify(before) ? undefined : after;
    };
    const busy = `the saved passengers of ${buyer} have too many concurrent changes`;
    await updateJson(this.kv, savedPassengersKey(buyer), apply, { tries: TRIES_MAX, busy, call });
    return after;
  }

  async #identified(
    { passengerId, document, label, kind }: pb.SavedPassenger,
    call: CallOptions,
  ): Promise<SavedPassenger> {
    if (!label || !isLabel(label)) throw invalid('label', `the label is invalid: use ${LABEL_SHAPE}`);
    if (kind && !PASSENGER_KIND.test(kind))
      throw invalid('kind', `the kind of passenger is invalid: use ${PASSENGER_KIND_SHAPE}`);
    if (document ? passengerId : !ID_SHAPE.test(passengerId))
      throw invalid('id', 'a saved passenger needs either a document number or an id of 1 to 64 characters');
    const [id] = document ? await this.ids.of([document], call) : [passengerId];
    return { id: id ?? '', label: label.trim(), ...(kind && { kind }) };
  }
}

function checkCount(count: number): void {
  if (count <= SAVED_PASSENGERS_MAX) return;
  throw new RailkvError(
    'INVALID_REQUEST',
    `a buyer can save ${SAVED_PASSENGERS_MAX} passengers, and this change would make ${count}: remove one first`,
    { metadata: { field: 'save', rule: 'savedPassengers' } },
  );
}
