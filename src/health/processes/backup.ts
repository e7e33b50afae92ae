/** Reports a continuous backup that is behind or damaged, or that keeps data for too long. A cluster that expects none reports nothing. */
import type { BackupStatus } from '../../client/index.js';
import { formatElapsed } from '../../text/format.js';
import { shellWord } from '../../text/shell-word.js';
import type { ClusterView } from '../cluster-view.js';
import type { Problem } from '../problem.js';

const LAG_MS_MAX = 30_000;

/** Returns the newest report, because a node that has just started, or that the backup cannot reach, has an older one. */
export function backupOf({ nodes }: Pick<ClusterView, 'nodes'>): BackupStatus | undefined {
  const ageOf = ({ reportAgeMs = Number.MAX_SAFE_INTEGER }: BackupStatus): number => reportAgeMs;
  return nodes.flatMap(({ status }) => status?.backup ?? []).sort((a, b) => ageOf(a) - ageOf(b))[0];
}

export const describeBackup = ({ lagMs }: BackupStatus): string =>
  lagMs === undefined ? 'no restore point is known' : `restorable to ${formatElapsed(lagMs)} ago`;

function causeOf({ reportAgeMs, cause }: BackupStatus): string {
  if (reportAgeMs === undefined) return 'its process has not reported since the nodes started';
  return reportAgeMs > LAG_MS_MAX / 2
    ? `its process has not reported for ${formatElapsed(reportAgeMs)}`
    : cause;
}

export function backupProblems(view: Pick<ClusterView, 'nodes'>): Problem[] {
  const backup = backupOf(view);
  if (backup === undefined) return [];
  const problems: Problem[] = [];
  const cause = causeOf(backup);
  if (backup.lagMs === undefined || backup.lagMs > LAG_MS_MAX)
    problems.push({
      kind: 'backup-behind',
      subject: 'cluster',
      message: `the backup is behind (${describeBackup(backup)})${cause && `: ${cause}`}`,
      next: 'check that railkv backup run is running, and read its log; if this cluster needs no backup: railkv backup off',
    });
  if (backup.damage !== undefined)
    problems.push({
      kind: 'backup-damaged',
      subject: 'cluster',
      message: `some points may not be restorable, because ${backup.damage}`,
      next: 'see the gaps with railkv backup list, find out why the target loses data, and then acknowledge the loss: railkv backup base',
    });
  if (backup.retentionOverdue)
    problems.push({
      kind: 'backup-overdue',
      subject: 'cluster',
      message:
        'the backup has objects that are older than backup.keep allows, so it may still contain erased data',
      next: 'read the log of railkv backup run, which must be able to write a new base and to delete objects',
    });
  for (const id of backup.formerClusters ?? [])
    problems.push({
      kind: 'former-backup',
      subject: id,
      message: `the target has the backup of the former cluster ${id}, which does not expire, so it may contain erased data`,
      next: `move it elsewhere if it must stay, and otherwise delete it: railkv backup prune ${shellWord(id)}; the backup process notices that within ten minutes`,
    });
  return problems;
}
