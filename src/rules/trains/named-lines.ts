/** Finds the line or the class that a user has named, by the rule of `name-matcher.ts`. */
import { RailkvError } from '../../proto/errors.js';
import { nameMatcher } from '../name-matcher.js';

const NAMED_MAX = 5;

interface NamedLine {
  readonly line: string;
  readonly name: string;
}

const listed = (lines: readonly NamedLine[]): string =>
  lines
    .slice(0, NAMED_MAX)
    .map(({ line }) => line)
    .join(', ') + (lines.length > NAMED_MAX ? ', ...' : '');

const invalid = (message: string): RailkvError =>
  new RailkvError('INVALID_REQUEST', message, { metadata: { field: 'line' } });

/** Returns the lines with this id or name. An exact id wins over another line's name. */
function matchingLines<Line extends NamedLine>(lines: readonly Line[], text: string): readonly Line[] {
  const exact = lines.find(({ line }) => line === text);
  return exact ? [exact] : nameMatcher(lines, ({ line, name }) => (name ? [line, name] : [line]))(text);
}

/** @throws RailkvError LINE_NOT_FOUND, or INVALID_REQUEST if the text is empty or several lines match. */
export function lineNamed<Line extends NamedLine>(lines: readonly Line[], text: string): Line {
  if (text === '') throw invalid('the line is empty: name a line, or omit it');
  const found = matchingLines(lines, text);
  if (found.length > 1)
    throw invalid(`${found.length} lines are called ${text}: name one of ${listed(found)}`);
  if (found[0] !== undefined) return found[0];
  const known = lines.length === 0 ? 'import a timetable first' : `it has ${listed(lines)}`;
  throw new RailkvError('LINE_NOT_FOUND', `the cluster has no line ${text}: ${known}`);
}

/** Returns the one class that the text names. Otherwise it returns the text, which the cluster refuses with CLASS_NOT_FOUND. */
export function classNamed(classes: readonly { readonly class: string }[], text: string): string {
  const [found = text, ...others] = nameMatcher(new Set(classes.map((each) => each.class)), (name) => [name])(
    text,
  );
  return others.length === 0 ? found : text;
}
