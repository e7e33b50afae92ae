/**
 * The identity in a certificate or token: a node of a cluster, or a caller with a role. Both use one URI format that includes the
 * kind, so that a certificate issued for one purpose cannot be used for the other. `railkv cert` writes these URIs and nodes read
 * them.
 */
import { isServiceKey, SERVICE_KEYS } from './keys.js';
import { keyProblem } from './kv-txn.js';

/** The roles that a caller can have. The rows in services.ts and commands.ts list what each may do. */
export const ROLES = [
  'railway',
  'seller',
  'buyer',
  'operator',
  'reader',
  'service',
  'staff',
  'shop',
  'clerk',
  'keys',
  'agency',
] as const;
export type CallerRole = (typeof ROLES)[number];

/** The identity of a caller, which the listener takes from its certificate or token, or from a header if TLS is off. */
export interface Caller {
  /** The caller's id, which scopes its request ids. */
  readonly id: string;
  readonly role: CallerRole;
  /**
   * The prefixes to which the caller's plain keys are limited, or undefined if they are not limited. Only a token with the role `keys`
   * has prefixes, because an older node rejects an unknown role, but would ignore an unknown claim.
   */
  readonly prefixes?: readonly string[] | undefined;
  /** Set by a listener without TLS, where the caller only claims its name. */
  readonly isClaimed?: true;
}

export type Principal =
  | { readonly kind: 'node'; readonly cluster: string; readonly node: string }
  | { readonly kind: 'caller'; readonly cluster: string; readonly role: CallerRole; readonly caller: string };

/** The format of a caller id. It is restricted because the id is sent as an HTTP header and stored in every log entry. */
export const CALLER_SHAPE = /^[\x21-\x7e]{1,64}$/;
/** The format of cluster and node ids, as accepted in cluster.yaml. */
export const NAME_SHAPE = /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/;

const NODE = 'node';
/**
 * Matches a name that Node has quoted because it contains a comma, a quote or an apostrophe. Such names are removed before splitting,
 * so that a crafted host name cannot pass for a second name.
 */
const QUOTED = /"(?:[^"\\]|\\.)*"/g;
/** Matches a name that is quoted only for its apostrophes. Other tools, and railkv before 0.8, do not encode them. */
const QUOTED_PLAIN = /^"([^"\\,]*)"$/;
const URI = /^railkv:\/\/([^/]+)\/([a-z]+)\/([^/]+)$/;

export function isRole(text: unknown): text is CallerRole {
  return ROLES.some((role) => role === text);
}

/** A token must fit into a gRPC metadata header. */
export const TOKEN_LENGTH_MAX = 2_048;

export const PREFIXES_MAX = 16;

/** Returns why a token with this role cannot have these key prefixes, or undefined if it can. */
export function prefixesProblem(role: CallerRole, prefixes: unknown): string | undefined {
  if (role !== 'keys') return `only the role keys can be limited to prefixes, and the role is ${role}`;
  if (!Array.isArray(prefixes) || prefixes.length === 0 || prefixes.length > PREFIXES_MAX)
    return `a token needs a list of 1 to ${PREFIXES_MAX} prefixes`;
  for (const prefix of prefixes as unknown[]) {
    if (typeof prefix !== 'string') return 'a prefix must be a string';
    if (isServiceKey(prefix))
      return `keys that begin with ${SERVICE_KEYS.from} are reserved for the services`;
    const problem = keyProblem(prefix);
    if (problem !== undefined) return `a prefix ${problem.message}`;
  }
  return undefined;
}

/** Returns the URI for a certificate's subject alternative names, such as `railkv://main/node/n1` or `railkv://main/buyer/alice`. */
export function formatPrincipal(principal: Principal): string {
  const { cluster } = principal;
  if (principal.kind === 'node') return `railkv://${cluster}/${NODE}/${principal.node}`;
  // The apostrophe is encoded too, because a process before 0.8 cannot read a URI that has one.
  return `railkv://${cluster}/${principal.role}/${encodeURIComponent(principal.caller).replaceAll("'", '%27')}`;
}

/** Returns undefined if the URI is not a valid railkv identity. */
export function parsePrincipal(uri: string): Principal | undefined {
  const [, cluster, kind, name] = URI.exec(uri) ?? [];
  if (cluster === undefined || kind === undefined || name === undefined) return undefined;
  if (!NAME_SHAPE.test(cluster)) return undefined;
  if (kind === NODE) return NAME_SHAPE.test(name) ? { kind: 'node', cluster, node: name } : undefined;
  const caller = decoded(name);
  if (!isRole(kind) || caller === undefined || !CALLER_SHAPE.test(caller)) return undefined;
  return { kind: 'caller', cluster, role: kind, caller };
}

/**
 * Extracts the principal from a certificate. Returns undefined unless there is exactly one.
 * @param names The subject alternative names as node:tls and node:crypto format them, such as `URI:railkv://main/node/n1,
 *   DNS:n1.example, IP Address:10.0.0.1`.
 */
export function principalOfNames(names: string | undefined): Principal | undefined {
  const uris = (names ?? '')
    .replace(QUOTED, (quoted) => QUOTED_PLAIN.exec(quoted)?.[1] ?? '')
    .split(', ')
    .filter((name) => name.startsWith('URI:railkv:'))
    .map((name) => name.slice('URI:'.length));
  const [only] = uris;
  return uris.length === 1 && only !== undefined ? parsePrincipal(only) : undefined;
}

/** Describes a principal for error and log messages. */
export function describePrincipal(principal: Principal): string {
  if (principal.kind === 'node') return `node ${principal.node} of cluster ${principal.cluster}`;
  return `${principal.role} ${principal.caller} of cluster ${principal.cluster}`;
}

function decoded(text: string): string | undefined {
  try {
    return decodeURIComponent(text);
  } catch {
    return undefined;
  }
}
