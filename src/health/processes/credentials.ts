/** Turns the credential reports of nodes, service processes and gateways into problems: expiring certificates, and files that were not used in full. */
import type {
  CertificateInUse,
  CredentialFinding,
  CredentialReport,
  ServiceStatus,
} from '../../client/index.js';
import { expiresSoon } from '../../env/credential-report.js';
import { DAY_MS } from '../../rules/dates.js';
import { escapeControls } from '../../text/escape.js';
import { plural } from '../../text/format.js';
import { type ClusterView, clusterTimeMs, type NodeView } from '../cluster-view.js';
import type { Problem } from '../problem.js';
import { advice } from '../step.js';
import { gatewaysOf } from './gateways.js';

/** A certificate's expiry is reported at most this many days ahead, because the person who renews certificates may be on holiday. */
const CERTIFICATE_DAYS = 14;

export const RENEW_SERVICE =
  'run railkv deploy again, or railkv cert client NAME --role service --force, and replace the files, which the process loads without a restart: docs/security.md#rotating-certificates-and-cas';

export function nodeCredentialProblems({ node: { nodeId }, status }: NodeView): Problem[] {
  if (status === undefined) return [];
  const nodes = [nodeId];
  const problems = (status.credentials?.findings ?? []).map((finding): Problem => {
    const problem = findingProblem(finding, nodeId, nodeId);
    if (problem.kind === 'credential-note') return problem;
    return {
      ...problem,
      ...advice({ action: 'replace-credential', nodes, file: escapeControls(finding.file) }),
    };
  });
  const expiry = expiryOf(status.credentials, status.wallClockMs);
  if (expiry === undefined) return problems;
  const { days, when, ca } = expiry;
  return [
    ...problems,
    {
      kind: 'certificate',
      subject: nodeId,
      message: `a certificate of ${nodeId} ${when}: connections to it ${days < 0 ? '' : 'will then '}fail`,
      ...advice({ action: 'renew-certificate', nodes, ...(ca && { ca }) }),
    },
  ];
}

/** @param nowMs The time in milliseconds since the epoch. */
export function serviceCredentialProblems(
  { address, status }: { readonly address: string; readonly status: ServiceStatus | undefined },
  nowMs: number,
): Problem[] {
  const name = `the services at ${address}`;
  const report = status?.credentials;
  const problems = (report?.findings ?? []).map((finding) => findingProblem(finding, address, name));
  const expiry = expiryOf(report, nowMs);
  if (expiry === undefined) return problems;
  const { days, when, ca, first } = expiry;
  const isPublic = first.use === 'webhooks';
  const affected = isPublic ? "the payment provider's webhooks" : 'connections to them and from them';
  const renewal = isPublic ? 'renew it at its issuer, and replace its files' : RENEW_SERVICE;
  return [
    ...problems,
    {
      kind: 'service-certificate',
      subject: address,
      message: `the certificate of ${name} ${when}: ${affected} ${days < 0 ? '' : 'will then '}fail`,
      next: ca
        ? `renew the CA ${ca}, and replace the certificate and its chain: docs/security.md#using-your-own-ca`
        : renewal,
    },
  ];
}

export const gatewayCredentialProblems = (view: ClusterView): Problem[] =>
  gatewaysOf(view.nodes).flatMap(({ name: subject, caller, credentials }) => {
    const name = escapeControls(`the gateway ${caller} at ${subject}`);
    const expiring = credentials.certificates.flatMap((each): Problem[] => {
      const expiry = expiryOf({ certificates: [each], findings: [] }, clusterTimeMs(view));
      if (expiry === undefined) return [];
      const [affected, renewal] =
        each.use === 'https'
          ? ["visitors' connections", 'renew it at its issuer']
          : [
              'its connections to the cluster',
              'run railkv deploy again, or railkv cert client NAME --role ROLE --force',
            ];
      return [
        {
          kind: 'gateway-certificate',
          subject,
          message: `a certificate of ${name} ${expiry.when}: ${affected} ${expiry.days < 0 ? '' : 'will then '}fail`,
          next: `${expiry.ca ? `renew the CA ${expiry.ca}` : renewal}, and replace the files, which the gateway loads without a restart`,
        },
      ];
    });
    return [...credentials.findings.map((finding) => findingProblem(finding, subject, name)), ...expiring];
  });

interface Expiry {
  readonly days: number;
  /** Completes "the certificate ...". */
  readonly when: string;
  /** The certificate that expires first. */
  readonly first: CertificateInUse;
  /** The subject of the CA that expires, or an empty string. */
  readonly ca: string;
}

/** Returns the earliest of the certificates that expire soon. */
export function firstDue(
  report: CredentialReport | undefined,
  nowMs: number,
  warningDays: number,
): CertificateInUse | undefined {
  return (report?.certificates ?? [])
    .filter((each) => expiresSoon(each, nowMs, warningDays * DAY_MS))
    .sort((a, b) => a.notAfterMs - b.notAfterMs)[0];
}

function expiryOf(report: CredentialReport | undefined, nowMs: number): Expiry | undefined {
  const first = firstDue(report, nowMs, CERTIFICATE_DAYS);
  if (first === undefined) return undefined;
  const days = Math.floor((first.notAfterMs - nowMs) / DAY_MS);
  const ca = escapeControls(first.limitedBy);
  const detail = ` (${escapeControls(first.file)}${ca && `, through its CA ${ca}`})`;
  return {
    days,
    first,
    ca,
    when: `${days < 0 ? 'has expired' : `expires in ${days === 0 ? 'less than a day' : plural(days, 'day')}`}${detail}`,
  };
}

function findingProblem(
  { use, file, state, why }: CredentialFinding,
  subject: string,
  name: string,
): Problem {
  const problem = (kind: Problem['kind'], what: string, next: string): Problem => ({
    kind,
    subject,
    message: escapeControls(`${what}: ${why}`),
    next: escapeControls(next),
  });
  const replace = `correct or replace ${file}, which is loaded within seconds`;
  switch (state) {
    case 'refused':
      return problem(
        'credential-refused',
        `a new ${use} credential of ${name} was refused, so the earlier one stays in use`,
        `${replace}; do not restart the process before that`,
      );
    case 'faulty':
      return problem(
        'credential-faulty',
        `the ${use} credential of ${name} is faulty, so connections fail`,
        replace,
      );
    case 'ignored':
      return problem(
        'credential-note',
        `a part of the ${use} credential of ${name} is ignored`,
        `follow that advice, and then remove the part from ${file}`,
      );
    default:
      return problem(
        'credential-note',
        `the ${use} credential of ${name} fails a check`,
        `unless that is intended, ${replace}`,
      );
  }
}
