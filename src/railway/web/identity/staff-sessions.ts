/**
 * The sessions of the staff site. A session is the person's own token in an encrypted cookie, because the gateway presents that token
 * to the cluster. The session keys alone therefore grant no rights, and a script in the browser cannot read the token.
 */
import type { Context } from 'hono';
import { RailkvError } from '../../../proto/errors.js';
import type { CallerRole } from '../../../proto/principal.js';
import type { Gateway } from '../gateway.js';
import { EncryptedCookie } from './encrypted-cookie.js';
import { EndedSessions, newSessionId } from './ended-sessions.js';
import type { IdentitySettings } from './shop-identity.js';
import { SESSION_MS } from './signed-cookie.js';
import { claimsOf } from './token-sign-in.js';

const ROLES: readonly CallerRole[] = ['staff', 'clerk', 'railway', 'operator'];
const COOKIE_FORMAT = 1;

interface Session {
  /** Absent in a cookie of release 0.9. */
  readonly id?: string;
  readonly token: string;
  readonly untilMs: number;
}

const idOf = ({ id, untilMs }: Session): string => id ?? String(untilMs);

export interface Employee {
  readonly name: string;
  readonly role: CallerRole;
  /** Empty on a cluster without TLS, where every caller is an operator. */
  readonly token: string;
}

export class StaffSessions {
  readonly #cookie: EncryptedCookie<Session>;
  readonly #signedOut = new EndedSessions();

  constructor(
    private readonly gateway: Pick<Gateway, 'clock' | 'log' | 'publicUrl'>,
    private readonly settings: Pick<IdentitySettings, 'verifyToken' | 'sessionKeys' | 'defaultBuyer'>,
  ) {
    this.#cookie = new EncryptedCookie(
      'railkv-staff',
      COOKIE_FORMAT,
      settings.sessionKeys,
      gateway.publicUrl,
    );
  }

  /** Returns undefined if the visitor must sign in. The token is verified each time, so removing its key ends the session. */
  employeeOf(context: Context): Employee | undefined {
    const { verifyToken, defaultBuyer } = this.settings;
    if (verifyToken === undefined) return { name: defaultBuyer, role: 'operator', token: '' };
    const session = this.#cookie.get(context);
    if (session === undefined || session.untilMs <= this.gateway.clock.wallMs()) return undefined;
    if (this.#signedOut.has(idOf(session))) return undefined;
    try {
      const { caller, role } = claimsOf(session.token, verifyToken, ROLES);
      return { name: caller, role, token: session.token };
    } catch (error) {
      if (error instanceof RailkvError) return undefined;
      throw error;
    }
  }

  /** @throws RailkvError UNAUTHENTICATED, TOKEN_EXPIRED or PERMISSION_DENIED. */
  signIn(context: Context, token: string): void {
    const { verifyToken } = this.settings;
    if (verifyToken === undefined) return;
    const { clock, log } = this.gateway;
    const { caller, role } = claimsOf(token, verifyToken, ROLES);
    const session = { id: newSessionId(), token, untilMs: clock.wallMs() + SESSION_MS };
    if (!this.#cookie.set(context, session, SESSION_MS))
      throw new RailkvError(
        'UNAUTHENTICATED',
        'the token is too long for a cookie: issue one with fewer claims',
      );
    log.info({ caller, role }, 'signed in to the staff site');
  }

  signOut(context: Context): void {
    const session = this.#cookie.get(context);
    if (session !== undefined) this.#signedOut.add(idOf(session));
    this.#cookie.clear(context);
  }
}
