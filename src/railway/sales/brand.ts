/** The name, logo, colours and links under which a railway sells. The shop, the ticket file and the e-mails all show them. */
import type { Language, Translated } from './texts/language.js';
import { TICKET_TEXTS_IN } from './texts/ticket-texts.js';

export const BRAND_LINKS = ['help', 'terms', 'privacy', 'imprint'] as const;

export interface Logo {
  readonly contentType: 'image/png' | 'image/svg+xml';
  readonly bytes: Uint8Array;
}

export interface Brand {
  readonly name: Translated<string>;
  readonly logo?: Logo | undefined;
  /** Colours as `#rrggbb`. */
  readonly colors?: { readonly [Use in 'primary' | 'action' | 'accent']?: string | undefined } | undefined;
  readonly links?:
    | { readonly [Kind in (typeof BRAND_LINKS)[number]]?: Translated<string> | undefined }
    | undefined;
}

export const DEFAULT_BRAND: Brand = { name: { en: 'railkv', zh: 'railkv' } };

export const linksOf = (
  { links }: Brand,
  language: Language,
): { readonly url: string; readonly text: string }[] =>
  BRAND_LINKS.flatMap((kind) => {
    const url = links?.[kind]?.[language];
    return url === undefined ? [] : [{ url, text: TICKET_TEXTS_IN[language][kind] }];
  });

export type Palette = Readonly<
  Record<'primary' | 'primaryDeep' | 'tint' | 'action' | 'actionDeep' | 'accent', string>
>;

/** Every page of the shop needs the palette. */
const palettes = new WeakMap<Brand, Palette>();

/** Returns the colours of a brand, and the shades that are derived from them. */
export function paletteOf(brand: Brand): Palette {
  return palettes.getOrInsertComputed(brand, derivePalette);
}

function derivePalette({ colors }: Brand): Palette {
  const primary = readable(colors?.primary ?? '#0b3a6e');
  const action = readable(colors?.action ?? colors?.primary ?? '#c2410c');
  return {
    primary,
    primaryDeep: mix(primary, 0, 0.3),
    tint: mix(primary, 255, 0.92),
    action,
    actionDeep: mix(action, 0, 0.2),
    accent: colors?.accent ?? '#f5b83d',
  };
}

/** With this contrast to white, a colour still has the 4.5 that WCAG 2 asks of text when it is drawn on its own tint. */
const CONTRAST_MIN = 5.5;

const channelsOf = (color: string): number[] =>
  [1, 3, 5].map((at) => Number.parseInt(color.slice(at, at + 2), 16));

/** Moves each channel of a colour towards `target`, which is 0 for black and 255 for white. */
function mix(color: string, target: number, share: number): string {
  const channels = channelsOf(color).map((value) => Math.round(value + (target - value) * share));
  return `#${Buffer.from(channels).toString('hex')}`;
}

/** The contrast ratio of WCAG 2 between a colour and white. */
export function contrastToWhite(color: string): number {
  const [red = 0, green = 0, blue = 0] = channelsOf(color).map((value) =>
    value <= 10 ? value / 255 / 12.92 : ((value / 255 + 0.055) / 1.055) ** 2.4,
  );
  return 1.05 / (0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05);
}

/** Darkens a colour until it can be both a text on white and the background of a white text. */
const readable = (color: string): string =>
  contrastToWhite(color) >= CONTRAST_MIN ? color : readable(mix(color, 0, 0.03));
