/**
 * Stores each buyer's contact details (e-mail address, webhook and language) in the plain key `railkv/contact/BUYER`. They are
 * kept outside the orders so that they can be changed and deleted. Buyers set them through Orders.SetContact, and the
 * notification service reads them.
 */
import { z } from 'zod';
import type { KvApi } from '../client/api.js';
import type { Random } from '../env/env.js';
import { RailkvError } from '../proto/errors.js';
import { SERVICE_KEYS } from '../proto/keys.js';
import type { WebhookAddresses } from './webhook-addresses.js';

export const LANGUAGES = ['zh', 'en'] as const;
export type Language = (typeof LANGUAGES)[number];

/** The length of a generated signing secret. The Standard Webhooks specification allows 24 to 64 bytes. */
const SECRET_BYTES = 32;
const SECRET_BYTES_MIN = 24;
const SECRET_BYTES_MAX = 64;
const SECRET_PREFIX = 'whsec_';

/**
 * Matches one e-mail address in any script. It excludes display names, and characters that could add a second recipient to a
 * header.
 */
const EMAIL = /^[^\s@"'`,;:<>()[\]\\]{1,64}@(?:[\p{L}\p{N}-]+\.)+[\p{L}\p{N}-]{2,63}$/u;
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
  language: language.default('zh'),
  /** The time at which the webhook responded with 410 Gone. It stays disabled until the buyer sets it again. */
  goneMs: z.number().optional(),
});

export type Contact = Readonly<z.output<typeof contactSchema>>;

const updateSchema = contactSchema.extend({ language: language.optional() });

/** The contact details that a buyer asks to set. An empty string counts as absent, as in protobuf. */
export interface ContactUpdate {
  readonly email?: string;
  readonly webhook?: string;
  /** If absent, an unchanged webhook keeps its secret and a new webhook gets a generated one. */
  readonly secret?: string;
  /** If absent, the language is unchanged. */
  readonly language?: string;
}

export class Contacts {
  constructor(
    private readonly kv: Pick<KvApi, 'get' | 'put' | 'delete' | 'compareAndSet'>,
    private readonly random: Random,
    private readonly webhooks: WebhookAddresses,
  ) {}

  /**
   * Returns the buyer's contact, or undefined if there is none. The read is linearizable, so that a buyer who has just set an
   * address is notified there.
   * @throws UnreadableContact
   */
  async get(buyer: string): Promise<Contact | undefined> {
    const kept = await this.kv.get(keyOf(buyer), { read: 'linearizable' });
    const contact = kept && read(kept.value);
    if (kept === undefined || contact !== undefined) return contact;
    throw new UnreadableContact(buyer);
  }

  /**
   * Replaces the buyer's contact. If the request has neither an e-mail address nor a webhook, the contact is deleted.
   * @returns The new contact. It includes the secret only if this call created or changed it, because a secret is shown only
   *   once.
   * @throws RailkvError INVALID_REQUEST
   */
  async set(buyer: string, update: ContactUpdate): Promise<Contact> {
    const parsed = updateSchema.safeParse(
      Object.fromEntries(Object.entries(update).filter(([, value]) => value !== undefined && value !== '')),
    );
    if (!parsed.success) throw refused(parsed.error, update);
    const { webhook, ...named } = parsed.data;
    if (webhook !== undefined) this.webhooks.check(webhook);
    const before = await this.kv.get(keyOf(buyer), { read: 'linearizable' });
    const known = before && read(before.value);
    const updated = { ...named, language: named.language ?? known?.language ?? 'zh' };
    if (webhook === undefined) {
      const contact = { language: updated.language, ...(updated.email && { email: updated.email }) };
      if (contact.email === undefined) await this.kv.delete(keyOf(buyer));
      else await this.kv.put(keyOf(buyer), JSON.stringify(contact));
      return contact;
    }
    const kept = known?.webhook === webhook ? known.secret : undefined;
    const contact = { ...updated, webhook, secret: updated.secret ?? kept ?? makeSecret(this.random) };
    await this.kv.put(keyOf(buyer), JSON.stringify(contact));
    const { secret: signing, ...shown } = contact;
    return signing === kept ? shown : contact;
  }

  /** Disables a webhook that responded with 410 Gone, unless the buyer has changed the contact in the meantime. */
  async webhookGone(buyer: string, webhook: string, goneMs: number): Promise<void> {
    const kept = await this.kv.get(keyOf(buyer), { read: 'linearizable' });
    const contact = kept && read(kept.value);
    if (kept === undefined || contact?.webhook !== webhook) return;
    await this.kv.compareAndSet(keyOf(buyer), {
      expected: kept.value,
      value: JSON.stringify({ ...contact, goneMs }),
    });
  }
}

/** The buyer's contact key holds a value that is not a valid contact. */
export class UnreadableContact extends RailkvError {
  constructor(buyer: string) {
    super('INTERNAL', `the key ${keyOf(buyer)} holds no contact: set it again, or delete it`, {
      metadata: { field: 'contact' },
    });
  }
}

const keyOf = (buyer: string): string => `${SERVICE_KEYS.from}contact/${buyer}`;

/** Parses a stored contact, or returns undefined if the value is invalid. */
function read(value: Uint8Array): Contact | undefined {
  try {
    const contact = contactSchema.parse(JSON.parse(new TextDecoder().decode(value)));
    return contact.webhook !== undefined && contact.secret === undefined ? undefined : contact;
  } catch {
    return undefined;
  }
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
