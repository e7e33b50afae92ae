/** Reads a feed and its seat layouts into a plan for publishing, and converts their errors into usage errors. */

import { encodingNamed } from '../../../text/encoding.js';
import { FileError } from '../../../text/file-error.js';
import { UsageError } from '../../../text/usage-error.js';
import { type Finding, TimetableError } from '../finding.js';
import { readLayouts } from '../layout/layout-file.js';
import { ANY_LAYOUT, type SeatLayouts } from '../layout/seat-layouts.js';
import { readTimetable } from '../read-timetable.js';
import type { TimetableOptions, TimetablePlan } from '../timetable-plan.js';

export interface SourceOptions extends Omit<TimetableOptions, 'layouts'> {
  readonly path: string;
  /** The path of a layout file, or the layouts themselves. If undefined, the runs have no coaches. */
  readonly layout: string | SeatLayouts | undefined;
}

/** @throws UsageError if the feed, the layout file or the encoding is not usable, or a new layout names something that the feed lacks */
export async function readSource(options: SourceOptions): Promise<TimetablePlan> {
  const { path, layout, ...rest } = options;
  const encoding = options.encoding === undefined ? undefined : encodingNamed(options.encoding, '--encoding');
  const layouts = layoutsOf(layout, options.encoding);
  try {
    const plan = await readTimetable(path, { ...rest, layouts, encoding });
    const { unmatched } = plan.layoutCheck;
    const { before, file = 'the layout' } = layouts.history;
    if (before === undefined && unmatched.length > 0)
      throw new UsageError(
        unmatched.slice(0, 10).join('\n'),
        'correct or remove each name. Rules name lines and routes by their ids, and stations by their names or stop_id values',
      );
    // With --line, the rules for the other lines are unused on purpose.
    const isChecked = before === undefined && options.lines === undefined;
    return isChecked ? withUnusedRules(plan, file, plan.unusedRules()) : plan;
  } catch (error) {
    if (error instanceof TimetableError) {
      throw new UsageError(
        error.message,
        error.next ?? 'correct it and import again; --dry-run reads a feed without publishing it',
      );
    }
    throw error;
  }
}

/** Adds a warning for each unused rule, because the trains that the rule was meant for get the seats of a later rule. */
function withUnusedRules(plan: TimetablePlan, file: string, rules: readonly string[]): TimetablePlan {
  if (rules.length === 0 || plan.runCount + plan.refusedCount === 0) return plan;
  const code = 'UNUSED_LAYOUT_RULE';
  const warnings = rules.map((message): Finding => ({ severity: 'warning', code, file, line: 0, message }));
  return {
    ...plan,
    findings: [...warnings, ...plan.findings],
    findingCounts: new Map(plan.findingCounts).set(code, rules.length),
  };
}

/** @throws UsageError if the layout file or the encoding is not usable */
export function layoutsOf(layout: SourceOptions['layout'], encoding: string | undefined): SeatLayouts {
  if (typeof layout !== 'string') return layout ?? ANY_LAYOUT;
  try {
    return readLayouts(layout, encoding && encodingNamed(encoding, '--encoding'));
  } catch (error) {
    if (error instanceof FileError) {
      throw new UsageError(
        error.message,
        'correct the layout file; examples/layouts has a documented example',
      );
    }
    throw error;
  }
}
