/**
 * Formats an error as a message, a stable reason and a next step. Text goes to standard error. With `-o json`, the error is the
 * only document on standard output.
 */
import { describe } from '../../env/describe.js';
import { isReason, RailkvError } from '../../proto/errors.js';
import { EXIT, type ExitCode, exitCodeOfReason } from '../../proto/exit-codes.js';
import { CommandFailed } from '../../text/command-failed.js';
import { escapeControlsInLines } from '../../text/escape.js';
import { InputError } from '../../text/file-error.js';
import { UsageError } from '../../text/usage-error.js';
import { OutputLost } from '../terminal.js';
import type { Colours } from './colour.js';
import { type Json, renderJson } from './json.js';
import { NEXT_STEPS, nextStepOf, SYSTEM_NEXT_STEPS } from './next-steps.js';

/** The fields that the CLI prints for an error, as text or as JSON. */
export interface ErrorReport {
  readonly exitCode: ExitCode;
  readonly reason: string;
  readonly message: string;
  readonly next: string | undefined;
  readonly metadata: Readonly<Record<string, string>>;
  readonly retryAfterMs: number;
  readonly stack?: string;
  /** The order that the error is about, as it is now. */
  readonly order?: Json | undefined;
}

/** Returns the order of an error or of its cause. The formatter is imported only then, because every command loads this file. */
export async function orderJsonOf(error: unknown, nowMs: number): Promise<Json | undefined> {
  const cause = error instanceof CommandFailed ? error.cause : error;
  const order = cause instanceof RailkvError ? cause.order : undefined;
  if (order === undefined) return undefined;
  const [{ orderJson }, { viewOrder }] = await Promise.all([
    import('./order.js'),
    import('../../railway/sales/order-view.js'),
  ]);
  return orderJson(viewOrder({ order }, nowMs));
}

/** @param changes whether the command that failed may have changed something. */
export function errorReportOf(error: unknown, changes: boolean): ErrorReport {
  if (error instanceof RailkvError) {
    return {
      exitCode: exitCodeOfReason(error.reason, changes),
      reason: error.reason,
      message: error.message,
      next: nextStepOf(error),
      metadata: error.metadata,
      retryAfterMs: error.retryAfterMs,
    };
  }
  if (error instanceof CommandFailed) {
    const known = isReason(error.reason) ? error.reason : undefined;
    return {
      exitCode:
        error.details.exitCode ?? (known === undefined ? EXIT.refused : exitCodeOfReason(known, changes)),
      reason: error.reason,
      message: error.message,
      next: error.details.next ?? (known === undefined ? undefined : NEXT_STEPS[known]),
      metadata: error.details.metadata ?? {},
      retryAfterMs: 0,
    };
  }
  const plain = { metadata: {}, retryAfterMs: 0 };
  if (error instanceof UsageError) {
    return { exitCode: EXIT.usage, reason: 'USAGE', message: error.message, next: error.next, ...plain };
  }
  if (error instanceof InputError) {
    return {
      exitCode: EXIT.usage,
      reason: 'USAGE',
      message: error.message,
      next: 'correct the file',
      ...plain,
    };
  }
  if (error instanceof OutputLost) {
    const done =
      'the command itself succeeded and was not undone: check what it changed before you repeat it';
    return {
      exitCode: changes ? EXIT.unknown : EXIT.refused,
      reason: error.code,
      message: 'standard output could not be written',
      next: changes ? done : SYSTEM_NEXT_STEPS[error.code],
      ...plain,
    };
  }
  if (isSystemError(error)) {
    return {
      exitCode: TEMPORARY_CODES.has(error.code) ? EXIT.unavailable : EXIT.refused,
      reason: error.code,
      message: error.message,
      next: SYSTEM_NEXT_STEPS[error.code],
      ...plain,
    };
  }
  return {
    exitCode: EXIT.internal,
    reason: 'INTERNAL',
    message: describe(error),
    next: 'this is a bug in railkv: please report it with the command that you ran and the stack trace',
    ...plain,
    ...(error instanceof Error && error.stack !== undefined ? { stack: error.stack } : {}),
  };
}

/**
 * Startup errors that may be temporary, so that a service manager should retry: an address that is not assigned yet, a previous
 * process that is still exiting, missing permissions, or a renewed certificate that does not match its key yet.
 */
const TEMPORARY_CODES: ReadonlySet<string> = new Set([
  'ADDRESS_IN_USE',
  'CANNOT_LISTEN',
  'CREDENTIALS',
  'LOCKED',
  'UNUSABLE',
]);

/** Recognises errors of the operating system, the store and the configuration by their string `code`. */
function isSystemError(error: unknown): error is Error & { readonly code: string } {
  return (
    error instanceof Error &&
    'code' in error &&
    typeof error.code === 'string' &&
    !(error instanceof TypeError)
  );
}

export function renderError(errorReport: ErrorReport, colours: Colours): string {
  const lines = [
    `${colours.red('error:')} ${escapeControlsInLines(errorReport.message)} ${colours.dim(`(${errorReport.reason})`)}`,
  ];
  if (errorReport.retryAfterMs > 0) lines.push(`  retry in ${errorReport.retryAfterMs} ms`);
  if (errorReport.next !== undefined)
    lines.push(`${colours.cyan(' next:')} ${escapeControlsInLines(errorReport.next)}`);
  if (errorReport.stack !== undefined) lines.push(colours.dim(errorReport.stack));
  return `${lines.join('\n')}\n`;
}

/** Formats the next steps after a successful command, one per line. */
export const renderNext = (next: string, colours: Colours): string =>
  `${colours.cyan(' next:')} ${next.replaceAll('\n', '\n       ')}\n`;

export function renderErrorJson(errorReport: ErrorReport): string {
  const error: Json = {
    reason: errorReport.reason,
    message: errorReport.message,
    next: errorReport.next,
    metadata: errorReport.metadata,
    order: errorReport.order,
    retryAfterMs: errorReport.retryAfterMs,
    exitCode: errorReport.exitCode,
  };
  return renderJson({ error });
}
