/**
 * Describes how five identity providers differ from a plain OpenID Connect server, according to their documentation and to public
 * bug reports. No profile was compared with the real service.
 */
import type { OidcSettings } from '../identity-provider.js';

export interface TestAccount {
  readonly id: string;
  readonly email: string;
  readonly isVerified: boolean;
}

export interface ProviderProfile {
  readonly clientId: string;
  readonly clientSecret: string;
  /** The only method with which the token endpoint accepts the secret, although discovery lists both. */
  readonly registeredAuth?: OidcSettings['clientAuth'];
  /** Set if the two parts of a Basic header are compared without percent-decoding them. */
  readonly comparesRawBasic?: true;
  /** The claims besides `sub`, by the scope that releases them. Another scope is refused. */
  readonly scopes: Readonly<Record<string, string[]>>;
  claims(account: TestAccount, use: 'id_token' | 'userinfo'): object;
  /** Set if `sub` differs for each client id. */
  readonly pairwise?: true;
  /** The value of `prompt` that makes the provider ask for the account. Any other value is ignored. */
  readonly prompt: 'login' | 'select_account' | undefined;
  /** When the ID token has `auth_time`. `max_age` is ignored unless this is `with max_age`. */
  readonly authTime: 'with max_age' | 'always' | 'never';
  /** The parameters that the sign-out endpoint needs, or undefined if the provider has no such endpoint. */
  readonly signOutNeeds: readonly string[] | undefined;
  /** The settings that the manual gives for this provider. */
  readonly settings?: Partial<OidcSettings>;
}

const EMAIL = { email: ['email', 'email_verified'] };
const PHONE = { phone: ['phone_number_verified'] };
const flags = (value: boolean | string): object => ({ email_verified: value, phone_number_verified: value });

/** Follows OpenID Connect Core to the letter: with the code flow, only UserInfo has the claims of a scope. */
export const CONFORMING: ProviderProfile = {
  clientId: 'shop',
  clientSecret: 'a secret: 100% + more',
  scopes: { ...EMAIL, ...PHONE },
  claims: ({ email, isVerified }, use) => (use === 'userinfo' ? { email, ...flags(isVerified) } : {}),
  prompt: 'login',
  authTime: 'with max_age',
  signOutNeeds: [],
};

export const PROFILES = {
  /** developers.google.com/identity/openid-connect/reference, and github.com/panva/oauth4webapi/issues/165. */
  Google: {
    clientId: '1234-abcd.apps.provider.example',
    clientSecret: 'SECRET-of_the.client',
    comparesRawBasic: true,
    scopes: EMAIL,
    claims: ({ email, isVerified }) => ({ email, email_verified: isVerified }),
    prompt: 'select_account',
    authTime: 'never',
    signOutNeeds: undefined,
    // This is the default for Google's issuer, which a provider on loopback cannot have.
    settings: { prompt: 'select_account' },
  },
  /** learn.microsoft.com/entra/identity-platform/optional-claims-reference, with the optional claim `xms_edov` enabled. */
  'Entra ID': {
    clientId: '00001111-aaaa-2222-bbbb-3333cccc4444',
    clientSecret: 'ab~cd.ef_gh-ij',
    scopes: { email: ['email', 'xms_edov'], profile: ['oid'] },
    claims: ({ id, email, isVerified }, use) =>
      use === 'id_token' ? { email, xms_edov: isVerified, oid: `object-${id}` } : { email },
    pairwise: true,
    prompt: 'login',
    authTime: 'never',
    signOutNeeds: [],
    settings: { subjectClaim: 'oid', emailVerifiedClaim: 'xms_edov' },
  },
  /** The ID token of the code flow has `email`, and only UserInfo has the flags. An application has one authentication method. */
  Okta: {
    ...CONFORMING,
    registeredAuth: 'client_secret_basic',
    claims: ({ email, isVerified }, use) => ({ email, ...(use === 'userinfo' && flags(isVerified)) }),
    signOutNeeds: ['id_token_hint'],
  },
  /** docs.aws.amazon.com/cognito/latest/developerguide/userinfo-endpoint.html and logout-endpoint.html, with managed login. */
  Cognito: {
    ...CONFORMING,
    claims: ({ email, isVerified }, use) => ({
      email,
      ...flags(use === 'userinfo' ? String(isVerified) : isVerified),
    }),
    authTime: 'always',
    signOutNeeds: ['client_id', 'logout_uri'],
  },
  Keycloak: {
    ...CONFORMING,
    claims: ({ email, isVerified }) => ({ email, ...flags(isVerified) }),
  },
} as const satisfies Record<string, ProviderProfile>;
