import { describe, expect, it } from 'vitest';
import { ERRORS, RailkvError, type Reason } from '../../proto/errors.js';
import { EXIT } from '../../proto/exit-codes.js';
import { CommandFailed } from '../../text/command-failed.js';
import { UsageError } from '../../text/usage-error.js';
import { coloursFor } from './colour.js';
import { errorReportOf, renderError, renderErrorJson } from './errors.js';

const plain = coloursFor(false, {});

describe('a printed error', () => {
  it('says what is wrong, why, and what to do next', () => {
    const errorReport = errorReportOf(new RailkvError('SOLD_OUT', 'no second class seat is left'), true);
    expect(errorReport.exitCode).toBe(EXIT.refused);
    expect(renderError(errorReport, plain)).toBe(
      'error: no second class seat is left (SOLD_OUT)\n next: search for other seats: railkv query --from A --to B --date DATE\n',
    );
  });

  it('shows the retry delay if the node sent one', () => {
    const error = new RailkvError('SERVER_BUSY', 'the queue is full', { retryAfterMs: 250 });
    expect(renderError(errorReportOf(error, true), plain)).toContain('retry in 250 ms');
  });

  it('prefers the next step of the command to the one of the reason', () => {
    const errorReport = errorReportOf(
      new CommandFailed('RUN_NOT_FOUND', 'no such train', { next: 'look there' }),
      false,
    );
    expect(errorReport.next).toBe('look there');
    expect(errorReport.exitCode).toBe(EXIT.refused);
  });

  it('is a usage error when the command line is wrong', () => {
    expect(errorReportOf(new UsageError("'x' is no date", 'write a date'), true).exitCode).toBe(EXIT.usage);
  });

  it('has a next step for every reason and for system errors', () => {
    for (const reason of Object.keys(ERRORS) as Reason[])
      expect(errorReportOf(new RailkvError(reason, 'no'), false).next, reason).toMatch(/\w{3}/);
    const missing = Object.assign(new Error("ENOENT: no such file or directory, open 'x'"), {
      code: 'ENOENT',
    });
    expect(errorReportOf(missing, false).next).toContain('check the path');
  });

  it('takes codes of the system and of the store as they are', () => {
    const error = Object.assign(new Error('another process has it open'), { code: 'LOCKED' });
    expect(errorReportOf(error, false)).toMatchObject({ exitCode: EXIT.unavailable, reason: 'LOCKED' });
  });

  it('treats a certificate that does not match its key as temporary, because it may be mid-renewal', () => {
    const error = Object.assign(new Error('n1.key is not the key of n1.crt'), { code: 'CREDENTIALS' });
    expect(errorReportOf(error, false)).toMatchObject({ exitCode: EXIT.unavailable, reason: 'CREDENTIALS' });
  });

  it('shows the stack trace of a bug, and never reports it as a refusal', () => {
    const errorReport = errorReportOf(new TypeError('undefined is not a function'), true);
    expect(errorReport.exitCode).toBe(EXIT.internal);
    expect(renderError(errorReport, plain)).toContain('errors.test.ts');
  });

  it('is one JSON document for programs', () => {
    const error = new RailkvError('UNKNOWN', 'no answer', { metadata: { requestId: 'r1' } });
    expect(JSON.parse(renderErrorJson(errorReportOf(error, true)))).toEqual({
      error: {
        reason: 'UNKNOWN',
        message: 'no answer',
        next: 'check that all nodes are up: railkv status; then check whether the change was applied',
        metadata: { requestId: 'r1' },
        retryAfterMs: 0,
        exitCode: 3,
      },
    });
  });
});
