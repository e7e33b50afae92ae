/** Creates certificates for test clusters in a temporary directory, and the TLS options that use them. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TlsMaterial } from '../../src/env/tls-files.js';
import {
  makeAuthorities,
  makeCaller,
  makeNode,
  makeToken,
  type Validity,
} from '../../src/ops/deploy/pki/authority.js';
import { writeNewFiles } from '../../src/ops/deploy/pki/secret-files.js';
import type { CallerRole } from '../../src/proto/principal.js';

const DAY_MS = 86_400_000;

export class TestAuthority {
  readonly directory = mkdtempSync(join(tmpdir(), 'railkv-certs-'));

  constructor(cluster = 'main') {
    writeNewFiles(makeAuthorities(this.directory, cluster, this.#days(100)), false);
  }

  remove(): void {
    rmSync(this.directory, { recursive: true });
  }

  path(name: string): string {
    return join(this.directory, name);
  }

  read(name: string): string {
    return readFileSync(this.path(name), 'utf8');
  }

  /** Creates a node's certificates, valid for `days`. A negative value creates expired certificates. */
  node(id: string, days = 10, hosts = ['127.0.0.1', 'localhost']): this {
    writeNewFiles(makeNode(this.directory, id, hosts, this.#days(days)), true);
    return this;
  }

  caller(name: string, role: CallerRole, days = 10): this {
    writeNewFiles(makeCaller(this.directory, name, role, this.#days(days)), true);
    return this;
  }

  token(name: string, role: CallerRole, lengthMs = 60_000, nowMs = Date.now()): string {
    return makeToken(this.directory, name, role, { nowMs, lengthMs });
  }

  /** Reads a CA certificate, and the certificate and key called `name`, such as `n1.peer`. */
  tls(ca: 'peer-ca' | 'client-ca', name: string): TlsMaterial {
    return { ca: this.read(`${ca}.crt`), cert: this.read(`${name}.crt`), key: this.read(`${name}.key`) };
  }

  #days(days: number): Validity {
    return { nowMs: Date.now(), lengthMs: days * DAY_MS };
  }
}

/** A TlsSource whose certificates a test replaces. */
export class ChangingTls {
  readonly #listeners: (() => void)[] = [];

  constructor(public current: TlsMaterial) {}

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  replace(material: TlsMaterial): void {
    this.current = material;
    for (const listener of this.#listeners) listener();
  }
}
