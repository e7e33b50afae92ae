/** `railkv backup restore`. Nothing is created in the nodes' directories until the whole point has been replayed and checked. */
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { describePoint } from '../../../ops/backup/continuous/backup-contents.js';
import { clustersAt } from '../../../ops/backup/continuous/backup-store.js';
import { changesAfter } from '../../../ops/backup/continuous/later-changes.js';
import { snapshotOfPoint } from '../../../ops/backup/continuous/point-snapshot.js';
import { choosePoint } from '../../../ops/backup/continuous/restore-point.js';
import { inWorkFolder, moveSnapshot } from '../../../ops/backup/continuous/work-folder.js';
import { FOLDER_MODE } from '../../../ops/backup/manifest.js';
import { type RestoreValues, restorePlace } from '../../../ops/backup/restore.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { plural } from '../../../text/format.js';
import { shellWord } from '../../../text/shell-word.js';
import { confirm } from '../../confirm.js';
import { parseExactTime } from '../../dates.js';
import type { Invocation, Result } from '../../invocation.js';
import { parseCount } from '../../options.js';
import { jobOf, restore as restoreSnapshot } from '../snapshot/results.js';
import { type ClusterValues, pointJson, withContents } from './opened-backup.js';

export interface PointValues extends ClusterValues, RestoreValues {
  readonly to?: string;
  readonly point?: string;
  readonly snapshot?: string;
  readonly skipErasures?: true;
  readonly yes?: true;
}

export async function restore(invocation: Invocation, values: PointValues): Promise<Result> {
  const wanted = {
    number: values.point === undefined ? undefined : parseCount(values.point, '--point', 1, 10 ** 12),
    beforeMs: values.to === undefined ? undefined : parseExactTime(values.to, '--to'),
  };
  const { snapshot } = values;
  if (snapshot !== undefined && existsSync(snapshot) && readdirSync(snapshot).length > 0)
    throw new CommandFailed('ALREADY_EXISTS', `${snapshot} is not empty`, {
      next: 'pass a new or empty folder',
    });
  const parent = snapshot ?? (await restorePlace(values)).data;
  return await withContents(invocation, values, async (contents) => {
    const job = jobOf(invocation);
    const chosen = await choosePoint(job, contents, wanted);
    const { writes, purchases, erased, isWhole } = await changesAfter(job, contents, chosen);
    const point = describePoint(chosen.point);
    const loss = `${point} is followed by ${plural(writes, 'write')}, including ${plural(purchases, 'purchase')}${isWhole ? '' : ', and by changes that the backup lacks'}`;
    if ((values.to ?? values.point) !== undefined && (writes > 0 || !isWhole) && !values.yes)
      await confirm(invocation, `${loss}; the restore discards them, and recalls no refund`);
    const { target, clusterId } = contents.store;
    const others =
      values.from === undefined ? [] : (await clustersAt(target)).filter((id) => id !== clusterId);
    const elsewhere =
      others.length === 0
        ? ''
        : `if ${others.join(' or ')} was restored from this cluster, repeat its erasures too; list them: railkv backup list --changes 30d\n`;
    const pendingErasures = values.skipErasures ? [] : [...erased];
    if (snapshot !== undefined) mkdirSync(snapshot, { recursive: true, mode: FOLDER_MODE });
    const result = await inWorkFolder(parent, async (work) => {
      const folder = await snapshotOfPoint(job, contents, chosen, pendingErasures, work);
      return snapshot === undefined
        ? await restoreSnapshot(invocation, folder, values)
        : await keep(folder, snapshot);
    });
    const erasures =
      erased.size === 0
        ? ''
        : `erased after the point, and ${values.skipErasures ? 'now restored' : 'erased again after the reconciliation'}: ${[...erased].join(', ')}\n`;
    const unknown = isWhole
      ? ''
      : 'the backup may lack later erasures: repeat them from your own records with railkv buyer erase\n';
    return {
      ...result,
      human: `${loss}\n${erasures}${unknown}${elsewhere}${String(result.human)}`,
      json: {
        ...(result.json as object),
        point: pointJson(chosen.point),
        laterWrites: writes,
        laterPurchases: purchases,
        laterChangesKnown: isWhole,
        pendingErasures,
      },
    };
  });
}

async function keep(folder: string, directory: string): Promise<Result> {
  await moveSnapshot(folder, directory);
  return {
    human: `wrote the point as a snapshot in ${directory}\n`,
    next: `pass --restore ${shellWord(directory)} to railkv deploy (docs/backup.md#restoring)`,
    json: { directory },
  };
}
