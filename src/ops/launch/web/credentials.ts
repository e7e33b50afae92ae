/**
 * Loads the certificate with which one site of the web gateway connects to a secure cluster. The
 * certificate must have exactly the role that the site needs, because a process that faces the internet must not hold more rights
 * than necessary.
 */
import { X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Env } from '../../../env/env.js';
import { describePrincipal, principalOfNames } from '../../../proto/principal.js';
import { CredentialFiles } from '../../../server/main/credential-files.js';
import { UsageError } from '../../../text/usage-error.js';
import type { ClusterFile } from '../../local-cluster/cluster-file.js';
import { SITES, type Site } from './settings.js';

/** The staff site reads only the timetable with its certificate. For everything else it presents the token of the person. */
const ROLE_OF = { shop: 'shop', console: 'reader', staff: 'reader' } as const;

/**
 * @param named The path of the certificate. The default is ROLE.crt beside the client CA.
 * @returns undefined if the cluster is insecure
 * @throws UsageError or NodeStartError if the certificate is missing, unusable or of another role
 */
export function credentialsOfSite(
  site: Site,
  named: string | undefined,
  { config, path }: ClusterFile,
  env: Env,
): CredentialFiles | undefined {
  const { security } = config;
  if (security === undefined) return undefined;
  const role = ROLE_OF[site];
  const { name, cert: setting } = SITES[site];
  const option = `--${setting.replace('Cert', '-cert')}`;
  const ca = resolve(dirname(path), security.client.ca);
  const cert = named ?? join(dirname(ca), `${role}.crt`);
  const create = `railkv cert client NAME --role ${role}`;
  const next = `create one with ${create}, and pass it with ${option}; or run only the other sites with --only`;
  if (!existsSync(cert))
    throw new UsageError(
      `the ${name} needs a certificate with the role ${role}, and ${cert} does not exist`,
      next,
    );
  const files = new CredentialFiles(env, {
    client: { ca, cert, key: cert.replace(/(\.crt|\.pem)?$/, '.key') },
    use: site,
    usages: ['client'],
    caller: { role, cluster: config.cluster.name },
    tokens: security.tokens && resolve(dirname(path), security.tokens),
    namedIn: `${option} or web.${setting}`,
    renewal: `${create} --force`,
  });
  const principal = principalOfNames(new X509Certificate(files.client.current.cert).subjectAltName);
  if (principal?.kind === 'caller' && principal.role === role) return files;
  const whose =
    principal === undefined ? 'has no railkv identity' : `belongs to ${describePrincipal(principal)}`;
  throw new UsageError(`${cert} ${whose}, but the ${name} needs a certificate with the role ${role}`, next);
}
