/** Reads a feed and its seat layouts into a plan for publishing, and converts their errors into usage errors. */

import { encodingNamed } from '../../../text/encoding.js';
import { FileError } from '../../../text/file-error.js';
import { UsageError } from '../../../text/usage-error.js';
import { type Finding, TimetableError } from '../finding.js';
import { defaultLayouts, readLayouts } from '../layout/layout-file.js';
import type { SeatLayouts } from '../layout/seat-layouts.js';
import { readTimetable } from '../read-timetable.js';
import type { TimetableOptions, TimetablePlan } from '../timetable-plan.js';

export interface SourceOptions extends Omit<TimetableOptions, 'layouts'> {
  readonly path: string;
  /** The path of a layout file, or the layouts themselves. If undefined, the layouts of China's high-speed trains are used. */
  readonly layout: string | SeatLayouts | undefined;
}

/** @throws UsageError if the feed, the layout file or the encoding is not usable */
export async function readSource(options: SourceOptions): Promise<TimetablePlan> {
  const { path, layout, ...rest } = options;
  const encoding = options.encoding === undefined ? undefined : encodingNamed(options.encoding, '--encoding');
  const layouts = typeof layout === 'object' ? layout : layoutsOf(layout, encoding);
  try {
    const plan = await readTimetable(path, { ...rest, layouts, encoding });
    // With --line, the rules for the other lines are unused on purpose.
    const isChecked = typeof layout === 'string' && options.lines === undefined;
    return isChecked ? withUnusedRules(plan, layout, layouts.unusedRules()) : plan;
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

function layoutsOf(path: string | undefined, encoding: string | undefined): SeatLayouts {
  try {
    return path === undefined ? defaultLayouts() : readLayouts(path, encoding);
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
