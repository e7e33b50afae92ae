/**
 * Issues X.509 version 3 certificates (RFC 5280) of the one kind that railkv needs: ECDSA keys on P-256 and a few extensions.
 * Keys and signatures come from node:crypto. This module only encodes, and OpenSSL parses and verifies the certificates wherever
 * they are used.
 */
import { createHash, type KeyObject, randomBytes, sign, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import ipaddr from 'ipaddr.js';
import { withoutFinalDot } from '../../../env/certificate-faults.js';
import {
  bits,
  boolean,
  explicit,
  implicit,
  integer,
  octets,
  oid,
  sequence,
  set,
  time,
  utf8,
  values,
} from './der.js';

export interface Subject {
  readonly commonName: string;
  /** The cluster name. */
  readonly organization: string;
  /** The role. Only a caller's certificate has one. */
  readonly unit?: string;
}

export type Usage = 'server' | 'client';

export interface CertificateRequest {
  readonly subject: Subject;
  readonly publicKey: KeyObject;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** The extended key usages. If absent, the certificate is a CA, which may only sign other certificates. */
  readonly usages?: readonly Usage[];
  readonly uris?: readonly string[];
  /** Host names and IP addresses, which become subject alternative names. */
  readonly hosts?: readonly string[];
}

export interface Issuer {
  /** Absent for a self-signed certificate. */
  readonly certificate?: X509Certificate;
  readonly key: KeyObject;
}

const ECDSA_SHA256 = sequence(oid('1.2.840.10045.4.3.2'));
const NAMES = { commonName: '2.5.4.3', organization: '2.5.4.10', unit: '2.5.4.11' } as const;
const USAGES = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' } as const;
const DIGITAL_SIGNATURE = bits(Buffer.of(0x80), 7);
const SIGNS_CERTIFICATES = bits(Buffer.of(0x06), 1);

/** Signs a certificate and returns it in PEM format. */
export function issue(request: CertificateRequest, issuer: Issuer): string {
  const spki = spkiOf(request.publicKey);
  const subject = encodeName(request.subject);
  const issuerName = issuer.certificate === undefined ? subject : subjectOf(issuer.certificate);
  const issuerSpki = issuer.certificate === undefined ? spki : spkiOf(issuer.certificate.publicKey);
  const serial = randomBytes(16);
  serial[0] = 0x40 + ((serial[0] ?? 0) & 0x3f); // Keeps the serial number positive and exactly 16 bytes long.
  const body = sequence(
    explicit(0, integer(Buffer.of(2))),
    integer(serial),
    ECDSA_SHA256,
    issuerName,
    sequence(time(request.notBeforeMs), time(request.notAfterMs)),
    subject,
    spki,
    explicit(3, sequence(...extensionsOf(request, spki, issuerSpki))),
  );
  const certificate = sequence(body, ECDSA_SHA256, bits(sign('sha256', body, issuer.key)));
  return new X509Certificate(certificate).toString();
}

function extensionsOf({ usages, uris = [], hosts = [] }: CertificateRequest, spki: Buffer, issuer: Buffer) {
  const names = [
    ...uris.map((uri) => implicit(6, Buffer.from(uri, 'ascii'))),
    ...hosts.map((host) =>
      isIP(host) === 0
        ? implicit(2, Buffer.from(withoutFinalDot(host), 'ascii'))
        : implicit(7, addressBytes(host)),
    ),
  ];
  return [
    extension(
      '2.5.29.19',
      usages === undefined ? sequence(boolean(true), integer(Buffer.of(0))) : sequence(),
      true,
    ),
    extension('2.5.29.15', usages === undefined ? SIGNS_CERTIFICATES : DIGITAL_SIGNATURE, true),
    ...(usages === undefined
      ? []
      : [extension('2.5.29.37', sequence(...usages.map((usage) => oid(USAGES[usage]))))]),
    ...(names.length === 0 ? [] : [extension('2.5.29.17', sequence(...names))]),
    extension('2.5.29.14', octets(keyId(spki))),
    extension('2.5.29.35', sequence(implicit(0, keyId(issuer)))),
  ];
}

function extension(id: string, content: Buffer, critical = false): Buffer {
  return sequence(oid(id), ...(critical ? [boolean(true)] : []), octets(content));
}

function encodeName({ commonName, organization, unit }: Subject): Buffer {
  const part = (id: string, text: string): Buffer => set(sequence(oid(id), utf8(text)));
  return sequence(
    part(NAMES.organization, organization),
    ...(unit === undefined ? [] : [part(NAMES.unit, unit)]),
    part(NAMES.commonName, commonName),
  );
}

const spkiOf = (key: KeyObject): Buffer => key.export({ type: 'spki', format: 'der' });

/** Derives a key identifier from SHA-256. RFC 5280 (4.2.1.2) allows any method. */
const keyId = (spki: Buffer): Buffer => createHash('sha256').update(spki).digest().subarray(0, 20);

/** Returns the encoded subject of a CA certificate. The issuer field of a certificate that it signs must have the same bytes. */
function subjectOf(certificate: X509Certificate): Buffer {
  const [whole] = values(certificate.raw);
  const [body] = values(whole?.content ?? Buffer.alloc(0));
  const subject = values(body?.content ?? Buffer.alloc(0))[5]; // Fields 0-4: version, serial, algorithm, issuer, validity.
  if (subject === undefined) throw new RangeError('the certificate has no subject');
  return subject.whole;
}

function addressBytes(address: string): Buffer {
  // ipaddr.js would read the deprecated form ::10.0.0.1 as ::ffff:10.0.0.1, so a dotted part is first written in hexadecimal.
  const plain = address.replace(/(?<=:)\d+\.[\d.]+$/, (dotted) =>
    Buffer.from(ipaddr.IPv4.parse(dotted).toByteArray()).toString('hex').replace(/^.{4}/, '$&:'),
  );
  return Buffer.from(ipaddr.parse(plain).toByteArray());
}
