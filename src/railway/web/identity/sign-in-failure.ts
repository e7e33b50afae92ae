/**
 * Explains why a request to the identity provider failed. The messages of openid-client are general, such as "fetch failed", and the
 * details are in the error's causes or in the provider's response.
 */
import * as oidc from 'openid-client';

export interface SignInFailure {
  readonly why: string;
  /** The operator's next step, if the cause suggests one. */
  readonly next: string | undefined;
  /** Whether the visitor caused the failure, by cancelling or by using a callback twice. */
  readonly isByVisitor: boolean;
}

/** The gateway itself refuses every sign-in. */
export class SignInBlocked extends Error {
  constructor(
    message: string,
    readonly next: string,
  ) {
    super(message);
  }
}

/** A visitor can put any `error_description` into a callback, so its length in the log is limited. */
const WHY_LENGTH_MAX = 500;
const CAUSES_MAX = 5;

const NEXT_STEPS: readonly (readonly [RegExp, string])[] = [
  [
    /^(invalid_client|unauthorized)/,
    'check web.oidc.clientId, clientSecretFrom and clientAuth, and whether the secret has expired',
  ],
  [/^invalid_scope/, 'check web.oidc.scopes and web.oidc.require'],
  [/the provider calls itself/, "set web.oidc.issuer to exactly the provider's issuer"],
  [
    /JWT "(nbf|exp)"/,
    'correct the clock of the provider or of this machine, or raise web.oidc.clockTolerance',
  ],
  [
    /SELF_SIGNED|UNABLE_TO_(VERIFY|GET_ISSUER)/,
    "if the provider has a private CA, name that CA's file in the gateway's variable NODE_EXTRA_CA_CERTS",
  ],
];

export async function failureOf(error: unknown): Promise<SignInFailure> {
  if (error instanceof SignInBlocked) return { why: error.message, next: error.next, isByVisitor: false };
  const [code, description] = await refusalOf(error);
  const parts = code === undefined ? causesOf(error) : [code, ...(description ? [description] : [])];
  const why = parts.join(': ').slice(0, WHY_LENGTH_MAX);
  return {
    why,
    next: NEXT_STEPS.find(([pattern]) => pattern.test(why))?.[1],
    isByVisitor: code === 'access_denied' || code === 'invalid_grant',
  };
}

/** Returns the provider's `error` and `error_description` (RFC 6749, section 5.2), if it has sent them. */
async function refusalOf(error: unknown): Promise<(string | undefined)[]> {
  let fields: unknown;
  if (error instanceof oidc.AuthorizationResponseError || error instanceof oidc.ResponseBodyError)
    fields = error;
  else if (error instanceof oidc.WWWAuthenticateChallengeError) {
    const body: unknown = await error.response.json().catch(() => undefined);
    fields = {
      error: `unauthorized, status ${error.status}`,
      ...error.cause[0]?.parameters,
      ...Object(body),
    };
  }
  const { error: code, error_description: description } = Object(fields);
  return [code, description].map((field) => (typeof field === 'string' ? field : undefined));
}

/** Describes an error and its causes. It omits the claims and bodies that they carry, because those hold personal data and tokens. */
function causesOf(error: unknown): string[] {
  const parts: string[] = [];
  let cause = error;
  for (; cause instanceof Error && parts.length < CAUSES_MAX; cause = cause.cause) {
    const { code = '' } = cause as NodeJS.ErrnoException;
    const suffix = /^(?!OAUTH_)[A-Z]/.test(code) ? ` (${code})` : '';
    // The message of a SyntaxError quotes the body.
    parts.push(cause instanceof SyntaxError ? 'invalid JSON' : `${cause.message}${suffix}`);
  }
  const { attribute, body, claim, claims, now, status, url } = Object(cause);
  // The HTTP server replaces the global `Response`, so a response of `fetch` is no instance of that class.
  if (typeof status === 'number' && typeof url === 'string') parts.push(`status ${status} from ${url}`);
  else if (attribute === 'issuer') parts.push(`the provider calls itself ${JSON.stringify(body?.issuer)}`);
  else if (typeof now === 'number' && typeof claims?.[claim] === 'number')
    parts.push(`${claim} differs from this machine's clock by ${claims[claim] - now} s`);
  return parts.length > 0 ? parts : [String(error)];
}
