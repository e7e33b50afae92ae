/** The stylesheet and the logo that a railway's brand adds to the shop's assets. */
import { type Brand, paletteOf } from '../../sales/brand.js';
import type { Gateway } from '../gateway.js';
import type { Asset } from './assets.js';

type BrandFile = Pick<Asset, 'contentType' | 'bytes'>;

/** Returns each file by its name under /assets. */
export function brandFiles(brand: Brand): Map<string, BrandFile> {
  const { primary, primaryDeep, tint, action, actionDeep, accent } = paletteOf(brand);
  // The blend mode gives the picture on the first page the hue of its background.
  const css = `:root{--navy:${primary};--navy-deep:${primaryDeep};--on-navy:#fff;--tint:${tint};--action:${action};--action-deep:${actionDeep};--gold:${accent}}
.hero{background-blend-mode:luminosity}
`;
  return new Map<string, BrandFile>([
    ['brand.css', { contentType: 'text/css; charset=utf-8', bytes: Buffer.from(css) }],
    ...(brand.logo ? [['logo', brand.logo] as const] : []),
  ]);
}

export const logoUrlOf = ({ basePath, brand }: Pick<Gateway, 'basePath' | 'brand'>): string =>
  `${basePath}/assets/${brand?.logo ? 'logo' : 'icon.svg'}`;
