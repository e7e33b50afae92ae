/** Schemas of values that several sections of cluster.yaml use: addresses, paths, limits and the sources of secrets. */
import { z } from 'zod';
import { parseAddress } from '../../edge/address.js';
import { type LimitRow, parseLimit } from './limits.js';

/** @returns An error message, or undefined if the text is a valid listen address. */
export const addressProblem = (text: string): string | undefined =>
  parseAddress(text) ? undefined : `must be host:port, such as 127.0.0.1:7201 or [::1]:7201, not "${text}"`;

/** A string that `problemOf` accepts. */
export const checked = (what: string, problemOf: (text: string) => string | undefined) =>
  z.string(`must be ${what}`).superRefine((text, context) => {
    const problem = problemOf(text);
    if (problem !== undefined) context.addIssue(problem);
  });

export const address = checked('host:port', addressProblem);

export const file = (what: string) =>
  z.string(`must be the path of ${what}`).min(1, `must be the path of ${what}`);

export const webAddress = (what: string) =>
  z.string(`must be ${what}`).refine((text) => /^https?:\/\//.test(text) && URL.canParse(text), {
    error: ({ input }) => `must be ${what}, such as http://127.0.0.1:7600, not "${String(input)}"`,
  });

/** The source of a secret: the path of a file, or `env:NAME`. */
export const secretSource = (what: string) => file(`a file with ${what}, or env:NAME`);

export const limit = (row: LimitRow) =>
  z
    .unknown()
    .transform((value, context) => {
      const parsed = parseLimit(row, value);
      if (typeof parsed === 'number') return parsed;
      context.addIssue(parsed);
      return z.NEVER;
    })
    .optional();
