/** Reads and writes the recovery plan file. It is JSON with a checksum, so that the applied plan is the one that was reviewed. */

import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { writePrivate } from '../../env/private-files.js';
import { EXIT } from '../../proto/exit-codes.js';
import { FIRST_RECOVERY_PLAN_FORMAT, RECOVERY_PLAN_FORMAT } from '../../proto/versions.js';
import { cryptoRandom } from '../../server/main/real-env.js';
import { CommandFailed } from '../../text/command-failed.js';
import { readDecoded, TextFileError } from '../../text/text-file.js';
import { UsageError } from '../../text/usage-error.js';
import { whyUnreadable } from '../../text/why-unreadable.js';
import type { RecoveryPlan } from './plan.js';
import { planRecovery } from './plan.js';
import type { Survey } from './survey.js';

interface PlanFile {
  readonly railkvRecoveryPlan: number;
  readonly madeAt: string;
  readonly plan: RecoveryPlan;
  readonly sha256: string;
}

const checksum = (plan: RecoveryPlan): string =>
  createHash('sha256').update(JSON.stringify(plan)).digest('hex');

/** @throws CommandFailed ALREADY_EXISTS if the file has other content than an earlier plan, because that may be a secret */
export function writePlan(path: string, plan: RecoveryPlan, nowMs: number): void {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile();
  if (isFile && !/^\s*$|"railkvRecoveryPlan"/.test(readFileSync(path, 'utf8')))
    throw new CommandFailed(
      'ALREADY_EXISTS',
      `${path} exists and is not a recovery plan, so it was not replaced`,
      {
        next: 'give --out another file',
      },
    );
  writePrivate(path, formatPlanFile(plan, nowMs), { flush: true });
}

export function formatPlanFile(plan: RecoveryPlan, nowMs: number): string {
  const file: PlanFile = {
    railkvRecoveryPlan: plan.format ?? FIRST_RECOVERY_PLAN_FORMAT,
    madeAt: new Date(nowMs).toISOString(),
    plan,
    sha256: checksum(plan),
  };
  return `${JSON.stringify(file, undefined, 2)}\n`;
}

/** @throws UsageError if the file is unreadable, is not a plan, has a newer format, or fails its checksum */
export function readPlan(path: string): RecoveryPlan {
  let read: Partial<PlanFile>;
  try {
    read = (JSON.parse(readDecoded(path)) ?? {}) as Partial<PlanFile>;
  } catch (error) {
    const why = error instanceof SyntaxError ? 'it is not JSON' : whyUnreadable(error);
    throw new UsageError(
      error instanceof TextFileError ? error.message : `cannot read the plan ${path}: ${why}`,
      'pass the file that railkv recover plan wrote',
    );
  }
  const { railkvRecoveryPlan: format, plan, sha256 } = read;
  if (typeof format !== 'number' || plan === undefined)
    throw new UsageError(`${path} is not a recovery plan`, 'pass the file that railkv recover plan wrote');
  if (format > RECOVERY_PLAN_FORMAT)
    throw new UsageError(
      `${path} has format ${format}, but this railkv supports only formats up to ${RECOVERY_PLAN_FORMAT}`,
      'use the newer railkv that created it',
    );
  if (sha256 !== checksum(plan))
    throw new UsageError(
      `${path} is corrupt or was edited: checksum mismatch`,
      'make a new plan with railkv recover plan; plans must not be edited',
    );
  return plan;
}

/** @throws CommandFailed PLAN_REFUSED */
export function planOrFail(survey: Survey, lost: readonly string[]): RecoveryPlan {
  const plan = planRecovery(survey, lost, cryptoRandom());
  if (!('refused' in plan)) return plan;
  throw new CommandFailed('PLAN_REFUSED', plan.refused.join('\n       '), {
    exitCode: EXIT.refused,
    next: 'railkv status shows which nodes respond; --lost must list every node whose disk is permanently lost, and no other',
  });
}
