/** Checks the types of arguments, because a JavaScript caller has no compiler that would. Each error names the argument. */
import { RailkvError } from '../proto/errors.js';
import type { ClientEnv } from './options.js';

/** Maps the names of options to their `typeof`. The call itself checks an option of the type `bytes`. */
export type OptionTypes = Readonly<
  Record<string, 'string' | 'number' | 'boolean' | 'object' | 'function' | 'bytes'>
>;

/** Every call accepts these, so that an application can pass the same options to its reads and its writes. */
const COMMON_OPTIONS: OptionTypes = {
  timeoutMs: 'number',
  signal: 'object',
  read: 'string',
  requestId: 'string',
};
/** The services add these options, for the audit log, the nodes' reserve and their own deadlines. They are not public, so no message lists them. */
const INTERNAL_OPTIONS: OptionTypes = {
  auditSeller: 'string',
  soldBy: 'string',
  settles: 'boolean',
  detach: 'function',
};
const READ_LEVELS: readonly unknown[] = ['stale', 'session', 'linearizable'];

export const invalidArgument = (field: string, message: string): RailkvError =>
  new RailkvError('INVALID_REQUEST', message, { metadata: { field } });

/** A string is not quoted in the message, because it may be long or secret. */
export function wrongType(name: string, value: unknown, expected: string): RailkvError {
  const isShown = value === undefined || value === null || ['number', 'boolean'].includes(typeof value);
  const type = Array.isArray(value) ? 'array' : typeof value;
  return invalidArgument(
    name,
    `${name} must be ${expected}, but it is ${isShown ? value : withArticle(type)}`,
  );
}

const withArticle = (type: string): string => `${/^[ao]/.test(type) ? 'an' : 'a'} ${type}`;

export function checkString(value: unknown, name: string): string {
  if (typeof value !== 'string') throw wrongType(name, value, 'a string');
  return value;
}

export function checkInteger(value: unknown, name: string): number {
  if (typeof value === 'number' && Number.isSafeInteger(value)) return value;
  throw wrongType(name, value, 'an integer below 2^53');
}

export function checkList<T>(value: readonly T[], name: string): readonly T[] {
  if (!Array.isArray(value)) throw wrongType(name, value, 'an array');
  return value;
}

export function checkObject(value: unknown, name: string, expected = 'an object'): void {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw wrongType(name, value, expected);
}

/** Checks the options of calls. An unknown option is not an error, because an application may pass an object with more fields. */
export class OptionChecker {
  readonly #warned = new Set<string>();

  constructor(private readonly env: Pick<ClientEnv, 'warn'>) {}

  /**
   * Warns once about each option that the call does not know.
   * @param own The call's options besides those of every call.
   * @throws RailkvError INVALID_REQUEST if an option has a wrong type, or is a TTL that the call would ignore.
   */
  check(call: string, options: object, own: OptionTypes = {}): void {
    checkObject(options, `the options of ${call}`);
    for (const [name, value] of Object.entries(options)) {
      if (value === undefined || value === null) continue;
      const type = own[name] ?? COMMON_OPTIONS[name] ?? INTERNAL_OPTIONS[name];
      if (type === undefined) this.#unknown(call, name, own);
      else if (type !== 'bytes' && typeof value !== type) throw wrongType(name, value, withArticle(type));
      else if (name === 'read' && !READ_LEVELS.includes(value))
        throw invalidArgument(name, `read is '${value}': pass 'stale', 'session' or 'linearizable'`);
    }
  }

  #unknown(call: string, name: string, own: OptionTypes): void {
    if (/^ttl/i.test(name)) {
      const advice =
        'ttlMs' in own
          ? 'pass ttlMs, in milliseconds'
          : 'pass ttlMs to kv.put, kv.add or kv.lock, beside the value of kv.compareAndSet, or in an operation of kv.txn';
      throw invalidArgument(name, `${call} has no option ${name}: ${advice}`);
    }
    const known = Object.keys({ ...own, ...COMMON_OPTIONS }).join(', ');
    const message = `${call} ignores the unknown option ${name}: its options are ${known}`;
    if (!this.#warned.has(message)) this.env.warn?.(message);
    this.#warned.add(message);
  }
}
