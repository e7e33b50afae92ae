/** Decides whether to use colours. They are on only for a terminal, unless NO_COLOR or FORCE_COLOR overrides that. */
import picocolors from 'picocolors';

export type Colours = ReturnType<typeof picocolors.createColors>;

/** Any non-empty value of NO_COLOR turns colours off (https://no-color.org). */
export function coloursFor(isTty: boolean, env: Readonly<Record<string, string | undefined>>): Colours {
  return picocolors.createColors(wantsColour(isTty, env));
}

function wantsColour(isTty: boolean, env: Readonly<Record<string, string | undefined>>): boolean {
  if ((env['NO_COLOR'] ?? '') !== '') return false;
  const forced = env['FORCE_COLOR'];
  if (forced !== undefined && forced !== '') return forced !== '0' && forced !== 'false';
  return isTty && env['TERM'] !== 'dumb';
}
