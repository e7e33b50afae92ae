/**
 * The one list of the changes in this release that break a program or a procedure of the previous release.
 *
 * - CHANGELOG.md must have each entry as the paragraph `- **TITLE** GAIN **Step:** STEP`. `test/breaks.test.ts` checks that.
 * - The check of the public surface accepts only the differences that an entry lists in `surface`.
 * - `railkv doctor` names the entries that concern a cluster. The compiler requires a check for each in `cli/commands/upgrade-checks.ts`.
 */

export interface Break {
  /** A sentence that states the new behaviour. */
  readonly title: string;
  /** What users gain, which is usually the fault that the old behaviour had. */
  readonly gain: string;
  /** What an operator or a programmer must do, and whether before or after the upgrade. */
  readonly step: string;
  /** The lines that the check of the public surface prints for this change. */
  readonly surface?: readonly string[];
}

export const BREAKS = {
  'free-passengers': {
    title: 'A passenger who travels free needs a paying one in the same order.',
    gain: 'One account could take every seat of a train for nothing.',
    step: 'If free passengers may travel alone, add `freeNeedsPaying: false` to the rules file before the upgrade.',
  },
} as const satisfies Record<string, Break>;

export type BreakId = keyof typeof BREAKS;
