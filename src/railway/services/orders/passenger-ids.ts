/**
 * Turns document numbers into passenger ids for all sales channels. The key has two parts. The first service that needs it stores a
 * random salt in the plain key `railkv/passenger-key`, so no configuration is required. The operator can add a secret that the cluster
 * never stores, so that a disk or a backup is not enough to test guessed numbers.
 */

import { z } from 'zod';
import type { CallOptions, KvApi } from '../../../client/index.js';
import type { Random } from '../../../env/env.js';
import { parseJson } from '../../../env/json.js';
import { RailkvError } from '../../../proto/errors.js';
import { serviceKey } from '../../../rules/cluster/service-records.js';
import { PASSENGERS_MAX } from '../../../rules/orders/passenger-choices.js';
import { DOCUMENT_SHAPE, normalizeDocument, PassengerKey } from '../../../rules/orders/passenger-document.js';
import type { Fault } from '../services.js';

export const PASSENGER_KEY = serviceKey('passenger-key');
const SALT_BYTES = 32;

const storedSchema = z.object({ salt: z.string().min(1), fingerprint: z.string() });

const MISMATCH: Fault = {
  kind: 'passenger-key-differs',
  cause: `the passenger key of this order service differs from the one recorded in ${PASSENGER_KEY}, so it accepts no document numbers`,
  next: 'give every order service the same services.passengerKeyFrom as before (docs/orders.md, "The passenger key")',
};

export class PassengerIds {
  /** The key never changes, so it is read once. */
  #key: PassengerKey | undefined;
  #differs = false;

  /** @param secret The content of `services.passengerKeyFrom`, or empty. */
  constructor(
    private readonly kv: Pick<KvApi, 'get' | 'compareAndSet'>,
    private readonly random: Random,
    private readonly secret = '',
  ) {}

  /** @throws RailkvError INVALID_REQUEST, whose message never quotes a number, or SERVICES_AWAY if this process has the wrong secret. */
  async of(documents: readonly string[], call: CallOptions): Promise<string[]> {
    if (documents.length === 0 || documents.length > PASSENGERS_MAX)
      throw new RailkvError(
        'INVALID_REQUEST',
        `the request has ${documents.length} document numbers: send 1 to ${PASSENGERS_MAX}`,
        { metadata: { field: 'documents' } },
      );
    const canonical = documents.map((text, index) => normalizeDocument(text) ?? rejectDocument(index));
    const key = this.#key ?? (await this.#load(call));
    return canonical.map((document) => key.idOf(document));
  }

  faults(): readonly Fault[] {
    return this.#differs ? [MISMATCH] : [];
  }

  /**
   * Loads the key. It fails if this process has a different secret than the process that stored the salt. A different secret
   * would give the same document another id, so that its holder could buy a second ticket for one run.
   */
  async #load(call: CallOptions): Promise<PassengerKey> {
    const stored = parse(
      (await this.kv.get(PASSENGER_KEY, { ...call, read: 'linearizable' }))?.value ??
        (await this.#create(call)),
    );
    const key = stored && new PassengerKey(stored.salt, this.secret);
    this.#differs = key === undefined || key.fingerprint !== stored?.fingerprint;
    if (key === undefined || this.#differs)
      throw new RailkvError('SERVICES_AWAY', `${MISMATCH.cause}: ${MISMATCH.next}`);
    this.#key = key;
    return key;
  }

  /** Stores a new salt, unless another service was first. Returns the stored value. */
  async #create(call: CallOptions): Promise<Uint8Array | undefined> {
    const bytes = Array.from({ length: SALT_BYTES }, () => Math.floor(this.random.next() * 256));
    const salt = Buffer.from(bytes).toString('base64url');
    const { fingerprint } = new PassengerKey(salt, this.secret);
    const value = Buffer.from(JSON.stringify({ salt, fingerprint }));
    const result = await this.kv.compareAndSet(PASSENGER_KEY, { expected: null, value }, call);
    return result.swapped ? value : result.value;
  }
}

function parse(value: Uint8Array | undefined): z.output<typeof storedSchema> | undefined {
  return storedSchema.safeParse(parseJson(value)).data;
}

function rejectDocument(index: number): never {
  throw new RailkvError(
    'INVALID_REQUEST',
    `the document number of passenger ${index + 1} is invalid: it must have ${DOCUMENT_SHAPE}`,
    { metadata: { field: 'documents', index: String(index) } },
  );
}
