/** Lists the checks of `railkv doctor`, most important first, and runs them. */

import { stalledProblems } from '../groups/replication.js';
import { nodeProblems } from '../problems.js';
import { backupProblems } from '../processes/backup.js';
import { gatewayCredentialProblems } from '../processes/credentials.js';
import { outboxProblems } from '../processes/outbox.js';
import { isTimetableNote, salesProblems } from '../sales/sales.js';
import { withdrawalProblems } from '../withdrawals.js';
import type { Examination } from './examination.js';
import type { Finding } from './finding.js';
import { checkHolds } from './holds.js';
import { checkMemory } from './memory.js';
import { checkRanges } from './ranges.js';
import { checkReplicas } from './replicas.js';

export interface Check {
  /** The check's label in the text output. It describes the healthy state, such as "holds expired at their deadlines". */
  readonly title: string;
  /** Identifies the check in JSON output, so it must not change. */
  readonly claim: string;
  readonly run: (examination: Examination) => readonly Finding[];
}

const CHECKS: readonly Check[] = [
  {
    claim: 'nodes answer, have leaders, room, clocks and versions that fit',
    title:
      'nodes respond and reach each other, groups have leaders, and disk space, memory, clocks and versions are fine',
    run: (examination) => [
      ...nodeProblems(examination.view, examination.placement),
      ...backupProblems(examination.view),
      ...gatewayCredentialProblems(examination.view),
      ...withdrawalProblems(examination.view),
      ...checkMemory(examination),
    ],
  },
  {
    claim: 'every key on sale has one group, and placement agrees with the groups',
    title: 'every key on sale has one group, and placement agrees with the groups',
    run: checkRanges,
  },
  {
    claim: 'replicas are where they belong, and the same at the same index',
    title: 'replicas are on the right nodes, and identical at the same log index',
    run: (examination) => [
      ...checkReplicas(examination),
      ...stalledProblems(examination.view, examination.placement?.replication),
    ],
  },
  { claim: 'holds ended at their deadlines', title: 'holds expired at their deadlines', run: checkHolds },
  {
    claim: 'somebody looks after what orders owe',
    title: 'pending payments, refunds and notifications are being processed',
    run: ({ view }) => outboxProblems(view),
  },
  {
    claim: 'the services work, and nothing blocks sales',
    title: 'the services work, and no fault keeps passengers from buying',
    run: ({ view }) => salesProblems(view).filter((problem) => !isTimetableNote(problem)),
  },
];

export interface Diagnosis {
  readonly check: Check;
  readonly findings: readonly Finding[];
}

export function diagnose(examination: Examination): readonly Diagnosis[] {
  return CHECKS.map((check) => ({ check, findings: check.run(examination) }));
}

export interface DoctorReport {
  /** The input of the last round of checks. */
  readonly examination: Examination;
  readonly diagnoses: readonly Diagnosis[];
}

/**
 * Runs the checks. If they find something, runs them again, because the nodes' responses are not a consistent snapshot.
 * @param pause Waits before the second round. Without it, there is only one round.
 */
export async function runChecks(
  examine: () => Promise<Examination>,
  pause: (() => Promise<void>) | undefined,
): Promise<DoctorReport> {
  const first = await examine();
  const diagnoses = diagnose(first);
  if (pause === undefined || diagnoses.every(({ findings }) => findings.length === 0))
    return { examination: first, diagnoses };
  await pause();
  const examination = await examine();
  return { examination, diagnoses: inBoth(diagnoses, diagnose(examination)) };
}

/** Keeps only the findings that both rounds of checks reported, which filters out transient problems. */
export function inBoth(first: readonly Diagnosis[], second: readonly Diagnosis[]): readonly Diagnosis[] {
  const seen = new Set(first.flatMap(({ findings }) => findings.map(findingKey)));
  return second.map(({ check, findings }) => ({
    check,
    findings: findings.filter((finding) => seen.has(findingKey(finding))),
  }));
}

const findingKey = ({ kind, subject }: Finding): string => `${kind} ${subject}`;
