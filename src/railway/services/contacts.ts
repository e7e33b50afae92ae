/**
 * Stores each buyer's contact details (e-mail address, webhook and language) in the plain key `railkv/contact/BUYER`. They are
 * kept outside the orders so that they can be changed and deleted. Buyers set them through Orders.SetContact, and the
 * notification service reads them.
 */

import { z } from 'zod';
import type { KvApi } from '../../client/api.js';
import { updateJson } from '../../client/kv/stored-records.js';
import { NO_WITHDRAWALS, type Withdrawals } from '../../edge/identity/withdrawals.js';
import type { Clock, Random } from '../../env/env.js';
import { parseJson } from '../../env/json.js';
import { RailkvError } from '../../proto/errors.js';
import { serviceKey } from '../../rules/cluster/service-records.js';
import { DAY_MS } from '../../rules/dates.js';
import { agencyOfBuyer } from '../../rules/orders/agency-buyers.js';
import type { WebhookAddresses } from './webhook-addresses.js';

export const LANGUAGES = ['zh', 'en'] as const;
export type Language = (typeof LANGUAGES)[number];
export const DEFAULT_LANGUAGE: Language = 'en';

/** The length of a generated signing secret. The Standard Webhooks specification allows 24 to 64 bytes. */
const SECRET_BYTES = 32;
const SECRET_BYTES_MIN = 24;
const SECRET_BYTES_MAX = 64;
const SECRET_PREFIX = 'whsec_';
/** For this long after a secret is replaced, webhooks are signed with both secrets, so that the receiver has time to switch. */
const OLD_SECRET_MS = DAY_MS;
/** The maximum number of compare-and-set attempts when the same contact is being changed concurrently. */
const TRIES_MAX = 10;

/**
 * Matches one e-mail address in any script. It excludes display names, and characters that could add a second recipient to a
 * header.
 */
const EMAIL = /^[^\s@",;:<>()[\]\\]{1,64}@(?:[\p{L}\p{M}\p{N}-]+\.)+[\p{L}\p{M}\p{N}-]{2,63}$/u;
/** Control characters and invisible ones, except the two joiners with which Persian and Indic words are spelled. */
const INVISIBLE = /(?![\u200c\u200d])[\p{Cc}\p{Cf}\p{Cs}]/u;
const email = z
  .string()
  .max(254, 'is too long for an e-mail address')
  .regex(EMAIL, 'is not a valid e-mail address: use the form alice@example.com');
const secret = z
  .string()
  .refine(
    isSecret,
    `is not a valid signing secret: use ${SECRET_PREFIX} followed by ${SECRET_BYTES_MIN} to ${SECRET_BYTES_MAX} random bytes in base64, or omit it to have one generated`,
  );

const language = z.enum(LANGUAGES, `is not supported: use one of ${LANGUAGES.join(', ')}`);

const contactSchema = z.object({
  email: email.optional(),
  webhook: z
    .string()
    .refine(
      (text) => URL.canParse(text),
      'is not a valid webhook address: use a URL such as https://example.com/hook',
    )
    .optional(),
  /** The secret with which webhook requests are signed. */
  secret: secret.optional(),
  /** The secret that `secret` replaced, and the time until which requests are signed with it too. */
  oldSecret: z.object({ secret, untilMs: z.number() }).optional(),
  language: language.default(DEFAULT_LANGUAGE),
  /** The time at which the webhook responded with 410 Gone, or its setter was withdrawn. It stays disabled until it is set again. */
  goneMs: z.number().optional(),
  /**
   * The caller that set the webhook, and the time of its withdrawal that was in force then, or 0. Any later withdrawal disables the
   * webhook. The time of the call would not do, because a leaked credential works until its withdrawal has been distributed.
   */
  setBy: z.object({ caller: z.string(), withdrawnMs: z.number() }).optional(),
});

export type Contact = Readonly<z.output<typeof contactSchema>>;

/**
 * Validates an update. Only new addresses are checked for invisible characters. If stored addresses were checked too, one such
 * address would make the whole contact unreadable.
 */
const updateSchema = contactSchema.pick({ webhook: true, secret: true }).extend({
  email: email
    .refine((text) => !INVISIBLE.test(text), 'contains an invisible character: type the address again')
    .optional(),
  language: language.optional(),
});

/** The contact details that a buyer asks to change. An absent one stays as it is. */
export interface ContactUpdate {
  /** An empty string removes the address. */
  readonly email?: string;
  /** An empty string removes the webhook. Any other value also enables a webhook that was disabled. */
  readonly webhook?: string;
  /** If absent or empty, an unchanged webhook keeps its secret and a new webhook gets a generated one. */
  readonly secret?: string;
  /** If empty, the language is unchanged. */
  readonly language?: string;
}

type WebhookSettings = Pick<Contact, 'webhook' | 'secret' | 'oldSecret' | 'goneMs' | 'setBy'>;

export class Contacts {
  /** @param railwayLanguage Returns the language of a new contact that names none. */
  constructor(
    private readonly kv: Pick<KvApi, 'get' | 'delete' | 'compareAndSet'>,
    private readonly env: {
      readonly clock: Pick<Clock, 'wallMs'>;
      readonly random: Random;
      /** Absent without TLS. */
      readonly withdrawals?: (() => Withdrawals) | undefined;
    },
    private readonly webhooks: WebhookAddresses,
    private readonly railwayLanguage: () => Promise<Language> = async () => DEFAULT_LANGUAGE,
  ) {}

  /**
   * Returns the buyer's contact, or undefined if there is none. The read is linearizable, so that a buyer who has just set an
   * address is notified there.
   * @throws UnreadableContact
   */
  async get(buyer: string): Promise<Contact | undefined> {
    const kept = await this.kv.get(contactKey(buyer), { read: 'linearizable' });
    const contact = kept && this.#current(buyer, read(kept.value));
    if (kept === undefined || contact !== undefined) return contact;
    throw new UnreadableContact(buyer);
  }

  /** Whether the buyer has an e-mail address or a webhook that is not disabled. */
  async isReachable(buyer: string): Promise<boolean> {
    const kept = await this.kv.get(contactKey(buyer), { read: 'linearizable' });
    const { email, webhook, goneMs } = (kept && this.#current(buyer, read(kept.value))) ?? {};
    return email !== undefined || (webhook !== undefined && goneMs === undefined);
  }

  /** Disables the webhook if its setter has been withdrawn. That is not stored, so lifting the withdrawal enables it again. */
  #current(buyer: string, contact: Contact | undefined): Contact | undefined {
    if (contact?.webhook === undefined || contact.goneMs !== undefined) return contact;
    // Release 0.9 records no setter, but the id of an agency's customer names the agency.
    const { caller, withdrawnMs } = contact.setBy ?? {
      caller: agencyOfBuyer(buyer) ?? buyer,
      withdrawnMs: 0,
    };
    const goneMs = this.#withdrawnMs(caller);
    return goneMs > withdrawnMs ? { ...contact, goneMs } : contact;
  }

  #withdrawnMs(caller: string): number {
    return (this.env.withdrawals?.() ?? NO_WITHDRAWALS).get(caller) ?? 0;
  }

  /**
   * Changes the buyer's contact atomically. An update that removes both addresses and names no language deletes the contact.
   * @param caller The holder of the credential that asks for the change.
   * @returns The new contact. It includes the secret only if this call created or changed it, because a secret is shown only
   *   once.
   * @throws RailkvError INVALID_REQUEST or SERVER_BUSY
   */
  async set(
    buyer: string,
    update: ContactUpdate,
    caller = buyer,
  ): Promise<Omit<Contact, 'oldSecret' | 'setBy'>> {
    const parsed = updateSchema.safeParse(
      Object.fromEntries(Object.entries(update).filter(([, value]) => value !== undefined && value !== '')),
    );
    if (!parsed.success) throw refused(parsed.error, update);
    const named = parsed.data;
    if (named.webhook !== undefined) this.webhooks.check(named.webhook);
    const fallback = named.language ?? (await this.railwayLanguage());
    if (update.email === '' && update.webhook === '' && named.language === undefined) {
      await this.kv.delete(contactKey(buyer));
      return { language: fallback };
    }
    const { before, after } = await this.#change(buyer, (known): Contact => {
      const address = update.email ?? known?.email;
      return {
        ...(address && { email: address }),
        ...this.#webhookAfter(known, update, caller),
        language: named.language ?? known?.language ?? fallback,
      };
    });
    const { secret: signing, oldSecret: _, setBy: __, ...shown } = this.#current(buyer, after) ?? after;
    return signing === undefined || signing === before?.secret ? shown : { ...shown, secret: signing };
  }

  #webhookAfter(known: Contact | undefined, update: ContactUpdate, caller: string): WebhookSettings {
    const webhook = update.webhook ?? known?.webhook;
    if (!webhook) return {};
    const nowMs = this.env.clock.wallMs();
    const kept = webhook === known?.webhook ? known.secret : undefined;
    const signing = update.secret || (kept ?? makeSecret(this.env.random));
    const oldSecret =
      known?.secret === undefined || known.secret === signing
        ? known?.oldSecret
        : { secret: known.secret, untilMs: nowMs + OLD_SECRET_MS };
    const setBy =
      update.webhook === undefined ? known?.setBy : { caller, withdrawnMs: this.#withdrawnMs(caller) };
    return {
      webhook,
      ...(setBy && { setBy }),
      secret: signing,
      ...(oldSecret !== undefined && oldSecret.untilMs > nowMs && { oldSecret }),
      ...(update.webhook === undefined && known?.goneMs !== undefined && { goneMs: known.goneMs }),
    };
  }

  /** Disables a webhook that responded with 410 Gone, unless the buyer has set another one in the meantime. */
  async webhookGone(buyer: string, webhook: string, goneMs: number): Promise<void> {
    await this.#change(buyer, (known) => (known?.webhook === webhook ? { ...known, goneMs } : undefined));
  }

  /** Stores the result of `change` with a compare-and-set. If the result is undefined, nothing is written. */
  async #change<T extends Contact | undefined>(
    buyer: string,
    change: (known: Contact | undefined) => T,
  ): Promise<{ readonly before: Contact | undefined; readonly after: T }> {
    let before: Contact | undefined;
    const apply = (stored: Uint8Array | undefined): T => {
      before = stored && read(stored);
      return change(before);
    };
    const busy = `the contact of ${buyer} has too many concurrent changes`;
    const after = await updateJson(this.kv, contactKey(buyer), apply, { tries: TRIES_MAX, busy });
    return { before, after };
  }
}

/** Returns the secrets with which a webhook request is signed at this time, the current one first. */
export function signingSecrets({ secret: current, oldSecret }: Contact, atMs: number): readonly string[] {
  const old = oldSecret !== undefined && oldSecret.untilMs > atMs ? oldSecret.secret : undefined;
  return [current, old].filter((each) => each !== undefined);
}

/** The buyer's contact key holds a value that is not a valid contact. */
export class UnreadableContact extends RailkvError {
  constructor(buyer: string) {
    super('INTERNAL', `the key ${contactKey(buyer)} holds no contact: set it again, or delete it`, {
      metadata: { field: 'contact' },
    });
  }
}

export const contactKey = (buyer: string): string => serviceKey('contact/', buyer);

/** Parses a stored contact, or returns undefined if the value is invalid. */
function read(value: Uint8Array): Contact | undefined {
  const contact = contactSchema.safeParse(parseJson(value)).data;
  return contact?.webhook !== undefined && contact.secret === undefined ? undefined : contact;
}

function refused({ issues }: z.ZodError, update: ContactUpdate): RailkvError {
  const [issue] = issues;
  const field = String(issue?.path[0]);
  const given = field === 'secret' ? 'the value' : `'${update[field as keyof ContactUpdate]}'`;
  return new RailkvError('INVALID_REQUEST', `${field}: ${given} ${issue?.message}`, { metadata: { field } });
}

/** Generates a signing secret in the Standard Webhooks format: `whsec_` followed by base64. */
function makeSecret(random: Random): string {
  const bytes = Uint8Array.from({ length: SECRET_BYTES }, () => Math.floor(random.next() * 256));
  return SECRET_PREFIX + Buffer.from(bytes).toString('base64');
}

/** Decodes a `whsec_` secret to the HMAC key. */
export const secretBytes = (text: string): Buffer => Buffer.from(text.slice(SECRET_PREFIX.length), 'base64');

function isSecret(text: string): boolean {
  const bytes = secretBytes(text);
  return (
    text === SECRET_PREFIX + bytes.toString('base64') &&
    bytes.length >= SECRET_BYTES_MIN &&
    bytes.length <= SECRET_BYTES_MAX
  );
}
