/**
 * Decides what `--force` may do to an existing file. A certificate or a token can be issued again, so it replaces only its own kind.
 * A signing key cannot be made again, so the command that replaces one keeps a copy.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { CommandFailed } from '../../../text/command-failed.js';
import { readKeyFile } from '../../../text/text-file.js';
import { type NewFile, writeNewFiles } from './secret-files.js';

/** The keys of these CAs have the same form as the key of a certificate. */
const AUTHORITY_KEY = /^(peer|client)-ca\.key$/i;

/** Returns undefined if the file cannot be read, or its text cannot be parsed. */
function parsed<T>(path: string, parse: (text: string) => T): T | undefined {
  try {
    return statSync(path).isFile() ? parse(readKeyFile(path)) : undefined;
  } catch {
    return undefined;
  }
}

export const certificateIn = (path: string): X509Certificate | undefined =>
  parsed(path, (text) => new X509Certificate(text));

/** Whether the file holds the private key of the certificate. */
export const isKeyOf = (certificate: X509Certificate, path: string): boolean =>
  parsed(path, (text) => certificate.checkPrivateKey(createPrivateKey(text))) === true;

/** Whether `NAME.key` belongs to a certificate `NAME.crt`. Either may be corrupt, or left over from an interrupted renewal. */
function isCertificateKey(path: string): boolean {
  const beside = path.replace(/key$/, 'crt');
  const certificate = certificateIn(beside);
  if (!existsSync(beside) || certificate?.ca || AUTHORITY_KEY.test(basename(path))) return false;
  if (certificate !== undefined && isKeyOf(certificate, path)) return true;
  const type = parsed(path, (text) => createPrivateKey(text).asymmetricKeyType);
  if (type !== undefined) return type === 'ec';
  return parsed(path, (text) => /^\s*(-----BEGIN|$)/.test(text)) === true;
}

/** @throws CommandFailed ALREADY_EXISTS if one of the files would replace a CA, or a key that belongs to no certificate */
export function checkReplacesCertificates(files: readonly NewFile[]): void {
  const other = files.find(
    ({ path, secret }) => existsSync(path) && (secret ? !isCertificateKey(path) : certificateIn(path)?.ca),
  );
  if (other !== undefined)
    throw otherKind(other.path, "a node's or a caller's certificate", 'choose another name');
}

/** @throws CommandFailed ALREADY_EXISTS if the file has other content than a token, which begins with an encoded `{"` */
export function checkReplacesToken(path: string): void {
  if (existsSync(path) && parsed(path, (text) => /^\s*(eyJ[\w.-]*\s*)?$/.test(text)) !== true)
    throw otherKind(path, 'a token', 'give --out another file');
}

const otherKind = (path: string, kind: string, next: string): CommandFailed =>
  new CommandFailed(
    'ALREADY_EXISTS',
    `${path} already exists and does not belong to ${kind}, so nothing was written`,
    { next: `${next}; if you are sure that nothing needs this file, move it away first` },
  );

/**
 * Copies the existing files that new signing keys will replace.
 * @returns the paths of the copies
 * @throws CommandFailed ALREADY_EXISTS if a file exists and `force` is false
 */
export function keepReplacedKeys(files: readonly NewFile[], force: boolean): string[] {
  const present = files.map(({ path }) => path).filter((path) => existsSync(path));
  if (present.length > 0 && !force)
    throw new CommandFailed('ALREADY_EXISTS', `${present[0]} already exists, and nothing was written`, {
      next: 'keep it, because everything that it has signed depends on it; to rotate it, create the new one in another --dir',
    });
  let number = 1;
  while (files.some(({ path }) => existsSync(`${path}.replaced-${number}`))) number += 1;
  return present.map((path) => {
    const copy = `${path}.replaced-${number}`;
    writeNewFiles([{ path: copy, text: readFileSync(path), secret: true }], false);
    return copy;
  });
}
