/**
 * What the parts of one rehearsal share: an environment that logs nothing and cannot end the process, a throwaway certificate
 * authority, and the list of things to close. Nothing here comes from the real configuration, or is written to disk.
 */

import { generateKeyPairSync, randomBytes, X509Certificate } from 'node:crypto';
import type { TlsSource } from '../../../edge/identity/tls-source.js';
import { type Env, silentLogger } from '../../../env/env.js';
import { within } from '../../../env/within.js';
import { formatPrincipal, type Principal } from '../../../proto/principal.js';
import { DAY_MS } from '../../../rules/dates.js';
import { cryptoRandom, realClock } from '../../../server/main/real-env.js';
import { type CertificateRequest, type Issuer, issue } from '../../deploy/pki/x509.js';

export const SCRATCH_NAME = 'warm-up';
export const LOOPBACK = '127.0.0.1';

/** How long one part may take to close. A scratch node that has failed may never finish. */
const CLOSE_MS_MAX = 3_000;

export class Scratch {
  readonly clusterId = randomBytes(16).toString('hex');
  readonly env: Env;
  /** Rejects when a part reports a fatal error, or one of its timers throws. */
  readonly failed: Promise<never>;
  readonly #authority = certify(SCRATCH_NAME, {}, undefined);
  readonly #closers: (() => unknown)[] = [];
  #isClosed = false;

  constructor() {
    const { promise, reject: fail } = Promise.withResolvers<never>();
    this.failed = promise;
    this.failed.catch(() => {}); // a part may fail when the rehearsal no longer waits for it
    const guarded = (callback: () => void) => (): void => {
      try {
        if (!this.#isClosed) callback();
      } catch (error) {
        fail(error);
      }
    };
    this.env = {
      clock: {
        wallMs: realClock.wallMs,
        monotonicMs: realClock.monotonicMs,
        after(delayMs, callback) {
          const timer = setTimeout(guarded(callback), delayMs).unref();
          return { cancel: () => clearTimeout(timer) };
        },
        soon: (callback) => realClock.soon(guarded(callback)),
      },
      random: cryptoRandom(),
      log: silentLogger,
      fatal(reason, cause) {
        const error = new Error(reason, { cause });
        fail(error);
        throw error;
      },
    };
  }

  /** Issues a certificate. The scratch listeners require one, so that other users of the machine cannot send commands into this process. */
  tlsOf(principal: Principal): TlsSource {
    const { cert: ca, key: signer } = this.#authority;
    const { cert, key } = certify(
      principal.kind,
      { usages: ['server', 'client'], uris: [formatPrincipal(principal)], hosts: [LOOPBACK] },
      { certificate: new X509Certificate(ca), key: signer },
    );
    const pem = key.export({ type: 'pkcs8', format: 'pem' }).toString();
    return { current: { ca, cert, key: pem }, onChange() {} };
  }

  /** Registers how to close a part. @throws Error, after closing the part, if the rehearsal has ended while the part was starting. */
  onClose(close: () => unknown): void {
    this.#closers.push(close);
    if (!this.#isClosed) return;
    void this.close();
    throw new Error('the rehearsal has ended');
  }

  /** Closes the parts in reverse order, and silences their remaining timers. It never throws. */
  async close(): Promise<void> {
    for (let close = this.#closers.pop(); close !== undefined; close = this.#closers.pop()) {
      const closed = Promise.allSettled([Promise.try(close)]);
      await within<unknown>(realClock, CLOSE_MS_MAX, closed, () => undefined);
    }
    this.#isClosed = true;
  }
}

function certify(
  commonName: string,
  fields: Pick<CertificateRequest, 'usages' | 'uris' | 'hosts'>,
  issuer: Issuer | undefined,
): { readonly cert: string; readonly key: Issuer['key'] } {
  const { publicKey, privateKey: key } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const subject = { commonName, organization: SCRATCH_NAME };
  const validity = { notBeforeMs: Date.now() - DAY_MS, notAfterMs: Date.now() + DAY_MS };
  return { cert: issue({ subject, publicKey, ...validity, ...fields }, issuer ?? { key }), key };
}
