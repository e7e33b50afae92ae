/**
 * The settings from which a gateway derives a buyer's name, and their fingerprint. With other settings, every account would sign in as
 * a new buyer without orders, so the cluster stores the fingerprint, and gateways and deployments compare theirs with it.
 */
import { hash } from 'node:crypto';

export interface NamingSource {
  readonly issuer: string;
  readonly clientId: string;
  readonly subjectClaim?: string | undefined;
}

/** The fingerprint has one part for each, so that a refusal can name the setting that differs. */
const SETTINGS = ['web.oidc.issuer', 'web.oidc.subjectClaim', 'web.oidc.clientId', 'web.nameKey'] as const;
export type NamingSetting = (typeof SETTINGS)[number];

export const NAMING_SHAPE = /^[0-9a-f]{8}(-[0-9a-f]{8}){3}$/;

export const namingOf = (
  { issuer, subjectClaim = 'sub', clientId }: NamingSource,
  nameKey: string,
): Record<NamingSetting, string> => ({
  // Discovery ignores only a slash after the host. A slash after a path means that the provider's issuer, and every name, has changed.
  'web.oidc.issuer': issuer.replace(/^(https?:\/\/[^/]+)\/$/, '$1'),
  'web.oidc.subjectClaim': subjectClaim,
  // Some providers give each client its own values of `sub`.
  'web.oidc.clientId': subjectClaim === 'sub' ? clientId : '',
  'web.nameKey': nameKey,
});

/** @param known A fingerprint whose last part is used if the caller cannot read the key. */
export function namingFingerprint(
  source: NamingSource,
  nameKey: string | { readonly known: string },
): string {
  const naming = namingOf(source, typeof nameKey === 'string' ? nameKey : '');
  const parts = SETTINGS.map((setting) => hash('sha256', `${setting} ${naming[setting]}`).slice(0, 8));
  return (typeof nameKey === 'string' ? parts : parts.with(-1, nameKey.known.slice(-8))).join('-');
}

export function differingSettings(own: string, recorded: string): NamingSetting[] {
  const [ours, theirs] = [own.split('-'), recorded.split('-')];
  return SETTINGS.filter((_, at) => ours[at] !== theirs[at]);
}

export const acceptNamingCommand = (fingerprint: string): string =>
  `railkv buyer naming --accept ${fingerprint}`;
