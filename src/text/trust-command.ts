/** Builds the command that sets the list of trusted agencies. */
import { shellWord } from './shell-word.js';

/** Returns the option of `railkv sales` that makes these agencies the trusted ones. */
export const trustOption = (agencies: readonly string[]): string =>
  agencies.length === 0 ? '--no-trusted-agencies' : `--trusted-agencies ${agencies.map(shellWord).join(' ')}`;

export const trustCommand = (agencies: readonly string[]): string => `railkv sales ${trustOption(agencies)}`;
