/** Creates certificates for nodes that have their own IP addresses, with the railkv command, as an administrator would. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TlsOptions } from '../../src/client/index.js';
import { RAILKV } from './faults/command-line.js';

export interface Certificates {
  /** The security section for the cluster file. */
  readonly section: string;
  readonly client: { readonly tls: TlsOptions; readonly caller: string };
  /** The environment variables with which the railkv command uses these certificates. */
  readonly environment: Readonly<Record<string, string>>;
}

const CALLER = 'operations';

/** Reads the operator's certificate that `certificatesFor` has made in a directory. */
export function operatorTls(directory: string): TlsOptions {
  const text = (name: string): string => readFileSync(join(directory, 'certs', name), 'utf8');
  return { ca: text('client-ca.crt'), certificate: text(`${CALLER}.crt`), key: text(`${CALLER}.key`) };
}

/** Creates the certificates. `nodes` is the number of nodes, which are named n1, n2, and so on. */
export function certificatesFor(
  directory: string,
  nodes: number,
  addressOf: (node: string) => string,
): Certificates {
  const dir = join(directory, 'certs');
  const cert = (...args: string[]): void => {
    execFileSync(process.execPath, [RAILKV, 'cert', ...args, '--dir', dir], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
  };
  cert('ca', '--cluster-name', 'test');
  for (let at = 1; at <= nodes; at += 1) cert('node', `n${at}`, '--host', addressOf(`n${at}`));
  cert('client', CALLER, '--role', 'operator');
  const file = (name: string): string => join(dir, name);
  const side = (use: 'peer' | 'client'): string =>
    `  ${use}: { ca: '${file(`${use}-ca.crt`)}', cert: '${file(`{node}.${use}.crt`)}', key: '${file(`{node}.${use}.key`)}' }`;
  const [ca, certificate, key] = ['client-ca.crt', `${CALLER}.crt`, `${CALLER}.key`].map(file) as [
    string,
    string,
    string,
  ];
  return {
    section: ['security:', side('peer'), side('client'), `  tokens: '${file('token.pub')}'`].join('\n'),
    client: { tls: operatorTls(directory), caller: CALLER },
    environment: { RAILKV_CA: ca, RAILKV_CERT: certificate, RAILKV_KEY: key },
  };
}
