/** The steps that follow the restore of the data, with the numbers that they have in docs/backup.md. */

import type { Restored } from '../../../ops/backup/restore.js';
import { shellWord } from '../../../text/shell-word.js';
import { trustCommand } from '../../../text/trust-command.js';

type Facts = Pick<
  Restored,
  'clusterId' | 'stopsSales' | 'hadPayments' | 'formerAgencies' | 'formerFreeLines'
> & {
  readonly config: Pick<Restored['config'], 'file' | 'services'>;
  readonly manifest: Pick<Restored['manifest'], 'clusterId'>;
};

type Step = readonly [number: number, text: string];

/** The cluster file counts too, because payments may have begun after the snapshot. */
const takesPayments = ({ hadPayments, config }: Facts): boolean =>
  hadPayments || config.services?.fares !== undefined;

const hasServices = (restored: Facts): boolean =>
  takesPayments(restored) || restored.config.services !== undefined;

const step = (number: number, text: string | false): Step[] => (text === false ? [] : [[number, text]]);

/** Returns the steps that this cluster needs. The list `formerly` keeps the clusters that earlier restores replaced. */
export function remainingSteps(restored: Facts): Step[] {
  const { config, clusterId } = restored;
  const from = restored.manifest.clusterId;
  const formerly = [...new Set([...(config.services?.formerly ?? []), from])].join(', ');
  return [
    ...step(3, "copy each node's directory to its machine, and start the nodes; a restore drill ends here"),
    ...step(
      4,
      hasServices(restored) &&
        `make sure that ${from} is stopped permanently; then, under services in ${config.file}, set clusterId: ${clusterId} and formerly: [${formerly}], copy the file to every machine, and start the services`,
    ),
    ...stepsAfterStart(restored),
  ];
}

/** Returns the steps that are left once all processes run, as they do after an installation. */
export function stepsAfterStart(restored: Facts): Step[] {
  const { stopsSales, manifest, formerAgencies, formerFreeLines } = restored;
  const hasPayments = takesPayments(restored);
  return [
    ...step(
      5,
      (stopsSales || hasPayments) &&
        `repeat the cancellations of trains since the snapshot, and ${hasPayments ? 'create the waiting rooms' : 'import the runs'} that it lacks`,
    ),
    ...step(
      5,
      formerAgencies.length > 0 &&
        `trust the snapshot's agencies again, without those that you have removed since: ${trustCommand(formerAgencies)}`,
    ),
    ...step(
      5,
      formerFreeLines.length > 0 &&
        `declare the snapshot's free lines again, if they still are: railkv sales ${formerFreeLines.map((line) => `--free ${shellWord(line)}`).join(' ')}`,
    ),
    ...step(
      6,
      hasPayments
        ? 'enter the lost tickets that were sold without a price, with railkv sale enter-lost, and list the other losses: railkv payments reconcile --dry-run'
        : stopsSales && 'enter the lost tickets from your own records: railkv sale enter-lost',
    ),
    ...step(
      7,
      hasPayments
        ? 'refund the lost orders, notify their buyers and resume the sale: railkv payments reconcile'
        : stopsSales &&
            `make sure that ${manifest.clusterId} is stopped permanently, and resume the sale: railkv payments resume-sales --reason TEXT`,
    ),
    ...step(
      8,
      'restart every client, such as a gateway, because a client stays with the cluster id that it first saw; start the continuous backup if you have one',
    ),
    ...step(
      9,
      (stopsSales || hasPayments) &&
        `repeat the ${hasPayments ? 'timetable imports, amendments, closing notes and unrecorded erasures' : 'amendments'} since the snapshot; resume the suspended trains that have run, and then let the followers cancel again: railkv timetable release`,
    ),
    ...step(10, 'check the result: railkv status'),
  ];
}
