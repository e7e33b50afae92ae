/** Decides whether to use colours. They are on only for a terminal, unless NO_COLOR or FORCE_COLOR overrides that. */
import { styleText } from 'node:util';

const STYLES = ['bold', 'dim', 'red', 'green', 'yellow', 'cyan'] as const;

export type Colours = Readonly<Record<(typeof STYLES)[number], (text: string) => string>>;

/** Any non-empty value of NO_COLOR turns colours off (https://no-color.org). */
export function coloursFor(isTty: boolean, env: Readonly<Record<string, string | undefined>>): Colours {
  const isOn = wantsColour(isTty, env);
  return Object.fromEntries(
    STYLES.map((style) => [
      style,
      (text: string) => (isOn ? styleText(style, text, { validateStream: false }) : text),
    ]),
  ) as Colours;
}

export function wantsColour(isTty: boolean, env: Readonly<Record<string, string | undefined>>): boolean {
  if ((env['NO_COLOR'] ?? '') !== '') return false;
  const forced = env['FORCE_COLOR'];
  if (forced !== undefined && forced !== '') return forced !== '0' && forced !== 'false';
  return isTty && env['TERM'] !== 'dumb';
}
