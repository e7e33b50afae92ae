/** What a process reports about its credentials. `railkv status`, `railkv doctor`, the metrics and the alerts all read this report. */

/** The credentials that a process uses, and the files that it could not use in full. */
export interface CredentialReport {
  /** The certificates in use. */
  readonly certificates: readonly CertificateInUse[];
  /** The files that were refused, are faulty, or were partly ignored. */
  readonly findings: readonly CredentialFinding[];
}

/** A certificate that a process presents. */
export interface CertificateInUse {
  /** Its purpose: `peer` or `client` at a node, `service` or `webhooks` at a service process, and a site or `https` at a gateway. */
  readonly use: string;
  /** The path on the process's machine. */
  readonly file: string;
  /** The earliest expiry in its chain, in milliseconds since the epoch. */
  readonly notAfterMs: number;
  /** The start of the validity that ends at `notAfterMs`. */
  readonly notBeforeMs?: number;
  /** The subject of the CA that expires at that time. It is empty if the certificate itself expires first. */
  readonly limitedBy: string;
}

/** A credential file that a process could not use in full. */
export interface CredentialFinding {
  /** The purpose of the credential: that of a certificate, or another such as `tokens`. */
  readonly use: string;
  /** The path on the process's machine. */
  readonly file: string;
  /**
   * - `refused`: the file has changed, but the process keeps its earlier content.
   * - `faulty`: the file is in use, and connections will fail.
   * - `doubtful`: the file has failed a check since the start, but may be intended.
   * - `ignored`: a part of the file has no effect.
   */
  readonly state: 'refused' | 'faulty' | 'doubtful' | 'ignored';
  /** The fault, as a sentence that names the file. */
  readonly why: string;
}

export const FINDING_STATES: readonly CredentialFinding['state'][] = [
  'refused',
  'faulty',
  'doubtful',
  'ignored',
];

/** Whether a certificate has less than `warningMs` left, and also less than a third of its lifetime, when automatic issuers renew it. */
export const expiresSoon = (
  { notAfterMs, notBeforeMs = 0 }: Pick<CertificateInUse, 'notAfterMs' | 'notBeforeMs'>,
  nowMs: number,
  warningMs: number,
): boolean => notAfterMs - nowMs < Math.min(warningMs, (notAfterMs - notBeforeMs) / 3);

/** A finding is listed once, although the sites of a gateway each read the same token keys. */
export function mergeReports(reports: readonly (CredentialReport | undefined)[]): CredentialReport {
  const findings = reports.flatMap((report) => report?.findings ?? []);
  return {
    certificates: reports.flatMap((report) => report?.certificates ?? []),
    findings: [...new Map(findings.map((each) => [`${each.use} ${each.state} ${each.why}`, each])).values()],
  };
}

/** Returns the fields that a node and a service process add to their status. */
export function statusFields(report: CredentialReport | undefined): {
  readonly certificateUntilMs: number;
  readonly credentials: { certificates: CertificateInUse[]; findings: CredentialFinding[] } | null;
} {
  if (report === undefined || report.certificates.length === 0)
    return { certificateUntilMs: 0, credentials: null };
  return {
    certificateUntilMs: Math.min(...report.certificates.map(({ notAfterMs }) => notAfterMs)),
    credentials: { certificates: [...report.certificates], findings: [...report.findings] },
  };
}
