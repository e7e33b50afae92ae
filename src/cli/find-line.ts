/** Resolves the value of a `--line` option to the id of a line. */
import { lineNamed } from '../rules/trains/named-lines.js';
import type { Invocation } from './invocation.js';

/** @throws RailkvError LINE_NOT_FOUND, or INVALID_REQUEST if several lines match. */
export async function findLine(text: string, invocation: Invocation): Promise<string> {
  const { tickets } = await invocation.client();
  return lineNamed(await tickets.lines(invocation.call), text).line;
}

/** Like `findLine`, for an option that may be omitted. */
export const findLineIfAny = async (
  text: string | undefined,
  invocation: Invocation,
): Promise<string | undefined> => (text === undefined ? undefined : await findLine(text, invocation));
