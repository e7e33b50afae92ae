/** Shows the options of an import that differ from the stored settings of its source, and asks for consent to change them. */
import type { Tally } from '../../../railway/timetable/publish/tally.js';
import type { Difference } from '../../../railway/timetable/sources/settings.js';
import { plural } from '../../../text/format.js';
import { confirm } from '../../confirm.js';
import type { Invocation } from '../../invocation.js';

export const renderChangedSettings = (differences: readonly Difference[]): string =>
  differences
    .map(
      ({ option, stored, given, effect }) =>
        `${option} changes the source: ${effect}\n  stored: ${stored}\n  given:  ${given}\n`,
    )
    .join('');

/**
 * @param tally The result of a dry run with the given options.
 * @throws CommandFailed CONFIRMATION_NEEDED or NOT_CONFIRMED
 */
export async function askToChangeSettings(tally: Tally, invocation: Invocation): Promise<void> {
  const differing = tally.otherPlan.length + tally.cancelled.length;
  await confirm(
    invocation,
    `the options differ from the stored settings. With them, the import publishes ${plural(tally.published, 'run')}, and contradicts ${plural(differing, 'published run')}`,
    ', or leave those options out to keep the stored settings',
  );
}
