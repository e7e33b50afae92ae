/** Reads S3 credentials in the forms in which providers and the AWS tools write them. No error repeats a value. */
import type { Clock } from '../../../env/env.js';
import { UsageError } from '../../../text/usage-error.js';

const REREAD_MS = 1_000;
const TEMPORARY_ID = /^ASIA[A-Z\d]{16}\b/;

export interface S3Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

const refusal = (fault: string): UsageError =>
  new UsageError(
    `the S3 credentials ${fault}`,
    'write them as ACCESS_KEY_ID:SECRET_ACCESS_KEY, or as one profile with aws_access_key_id, aws_secret_access_key and, if they are temporary, aws_session_token',
  );

/** Accepts the values with a colon or on separate lines, and one profile, the variables or the JSON of the AWS tools. @throws UsageError */
export function parseCredentials(text: string): S3Credentials {
  const settings = text.replace(/^\s*[#;].*/gm, '');
  const named = (name: string): string[] =>
    Array.from(
      settings.matchAll(new RegExp(`\\b(?:aws_)?${name}(?:" *:|[ \\t]*=)[ \\t]*["']?([^\\s"']+)`, 'gi')),
      ([, value = '']) => value,
    );
  if (named('role_arn').length > 0) throw refusal('name a role, which credentialsFrom cannot assume');
  const [ids = [], secrets = [], tokens = []] = /aws_access_key_id|^\{/i.test(text)
    ? ['access_?key_?id', 'secret_?access_?key', '(?:session|security)_?token'].map(named)
    : bareValues(text).map((value) => [value]);
  const [[accessKeyId], [secretAccessKey], [sessionToken]] = [ids, secrets, tokens];
  if (!accessKeyId || !secretAccessKey || ids.length > 1 || secrets.length > 1)
    throw refusal('do not consist of one key id and one secret');
  if (new Set(tokens).size > 1) throw refusal('have several session tokens');
  if (!sessionToken && TEMPORARY_ID.test(accessKeyId))
    throw refusal('are temporary, but have no session token');
  return { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
}

/** A second colon begins a token only after a temporary id of AWS, because the secrets of other servers may contain colons. */
function bareValues(text: string): string[] {
  if (TEMPORARY_ID.test(text)) return text.split(/[\s:,]+/);
  return /^(?:Access key ID,.*\s+)?([^\s:,=]+)[\s:,]+(\S+)$/i.exec(text)?.slice(1) ?? [];
}

/**
 * Returns a function that gives the current credentials. It keeps the previous ones while the source is invalid, because a tool may be
 * rewriting the file.
 * @throws UsageError if the source is invalid now
 */
export function renewedCredentials(read: () => string, clock: Clock): () => S3Credentials {
  let [credentials, readMs] = [parseCredentials(read()), clock.monotonicMs()];
  return () => {
    if (clock.monotonicMs() - readMs < REREAD_MS) return credentials;
    readMs = clock.monotonicMs();
    try {
      credentials = parseCredentials(read());
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
    }
    return credentials;
  };
}
