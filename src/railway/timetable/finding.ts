/**
 * Errors and warnings about a timetable. Each finding has a code, a file and a line. The codes are stable, but the wording of the
 * messages may change.
 */
import { InputError } from '../../text/file-error.js';

export type FindingCode =
  | 'MISSING_FILE'
  | 'MISSING_COLUMN'
  | 'BAD_CSV'
  | 'NOT_UTF8'
  | 'BAD_VALUE'
  | 'DUPLICATE_ID'
  | 'UNKNOWN_AGENCY'
  | 'UNKNOWN_ROUTE'
  | 'UNKNOWN_SERVICE'
  | 'UNKNOWN_STOP'
  | 'UNKNOWN_TRIP'
  | 'BAD_TIMEZONE'
  | 'TIMEZONES_DIFFER'
  | 'NO_TRAIN_NUMBER'
  | 'ESTIMATED_TIME'
  | 'IGNORED_TRANSFER'
  | 'DROPPED_LINK'
  | 'SHARED_NAME'
  | 'NO_SERVICE'
  | 'UNUSED_LAYOUT_RULE'
  | 'OUTSIDE_PERIOD'
  | 'NOTHING_TO_PUBLISH';

export interface Finding {
  /** An error makes the feed unusable. A warning affects at most the rows that it names. */
  readonly severity: 'error' | 'warning';
  readonly code: FindingCode;
  /** The file's GTFS name, such as stops.txt. */
  readonly file: string;
  /** The line number, starting at 1. It is 0 if the finding concerns the whole file. */
  readonly line: number;
  readonly message: string;
}

/** Formats a finding, for example as `stops.txt:17: UNKNOWN_STOP: ...`. */
export function formatFinding(finding: Finding): string {
  const place = finding.line === 0 ? finding.file : `${finding.file}:${finding.line}`;
  return `${place}: ${finding.code}: ${finding.message}`;
}

/** Returns some findings in their order. The codes take turns in the choice, so that a frequent one hides no other. */
export function sampleOf(findings: readonly Finding[], count: number): readonly Finding[] {
  const ranked = [...Map.groupBy(findings, ({ code }) => code).values()]
    .flatMap((same) => [...same.entries()])
    .sort(([a], [b]) => a - b);
  const chosen = new Set(ranked.slice(0, count).map(([, finding]) => finding));
  return findings.filter((finding) => chosen.has(finding));
}

/** The timetable cannot be read, or the import options do not fit it. */
export class TimetableError extends InputError {
  override readonly name = 'TimetableError';

  /**
   * @param findings The findings collected so far, starting with the error that `message` describes.
   * @param next The next step, if it is not to correct the feed.
   */
  constructor(
    message: string,
    readonly findings: readonly Finding[] = [],
    readonly next?: string,
  ) {
    super(message);
  }
}

/** How many findings of each code are kept for printing. Further ones are only counted. */
const FINDINGS_KEPT_MAX = 1_000;

/** Collects the warnings of an import, and throws on the first error. */
export class Findings {
  readonly #kept: Finding[] = [];
  readonly #counts = new Map<FindingCode, number>();

  warn(code: FindingCode, file: string, line: number, message: string): void {
    this.#keep({ severity: 'warning', code, file, line, message });
  }

  /** Records an error. @throws TimetableError always, with this error and the earlier findings */
  fail(code: FindingCode, file: string, line: number, message: string, next?: string): never {
    const finding: Finding = { severity: 'error', code, file, line, message };
    this.#keep(finding);
    throw new TimetableError(
      formatFinding(finding),
      [finding, ...this.#kept.filter((kept) => kept !== finding)],
      next,
    );
  }

  list(): readonly Finding[] {
    return this.#kept;
  }

  counts(): ReadonlyMap<FindingCode, number> {
    return this.#counts;
  }

  #keep(finding: Finding): void {
    const count = (this.#counts.get(finding.code) ?? 0) + 1;
    this.#counts.set(finding.code, count);
    if (count <= FINDINGS_KEPT_MAX) this.#kept.push(finding);
  }
}
