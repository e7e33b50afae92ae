import { expect, it } from 'vitest';
import type { BackupStatus } from '../../client/index.js';
import type { NodeView } from '../cluster-view.js';
import { backupProblems } from './backup.js';

function problemsWith(...reports: (Partial<BackupStatus> | undefined)[]): string[] {
  const nodes = reports.map(
    (each) => ({ status: { backup: each && { cause: '', retentionOverdue: false, ...each } } }) as NodeView,
  );
  return backupProblems({ nodes }).map(({ kind, message }) => `${kind}: ${message}`);
}

it('reports nothing without a backup, or if the newest report is good', () => {
  expect(problemsWith(undefined)).toEqual([]);
  expect(
    problemsWith({}, { lagMs: 90_000, reportAgeMs: 89_000 }, { lagMs: 30_000, reportAgeMs: 400 }),
  ).toEqual([]);
});

it.each([
  [{}, /^backup-behind: .*no restore point.*has not reported since/],
  [
    { reportAgeMs: 5, cause: 'a base is being saved' },
    /^backup-behind: .*no restore point.*a base is being saved$/,
  ],
  [
    { lagMs: 31_000, reportAgeMs: 5, cause: 'the target is full' },
    /^backup-behind: .*31\.0 s ago.*the target is full$/,
  ],
  [
    { lagMs: 31_000, reportAgeMs: 29_000, cause: 'outdated' },
    /^backup-behind: .*has not reported for 29\.0 s$/,
  ],
  [{ lagMs: 1_000, reportAgeMs: 5, retentionOverdue: true }, /^backup-overdue: /],
  [{ lagMs: 1_000, reportAgeMs: 5, formerClusters: ['main-1'] }, /^former-backup: .*main-1/],
  [{ lagMs: 1_000, reportAgeMs: 5, damage: 'x is missing' }, /^backup-damaged: .*x is missing$/],
])('reports %j with its cause', (report, expected) => {
  expect(problemsWith(report)).toEqual([expect.stringMatching(expected)]);
});
