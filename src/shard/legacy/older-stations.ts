/** Removes the fields of a station that the nodes of a cluster below `LEVEL_OF.servedUntil` cannot store. */
import type { pb } from '../../proto/index.js';
import { LEVEL_OF } from '../../proto/versions.js';

export function olderStation(level: number, stored: pb.Station.$Properties): pb.Station.$Properties {
  const { servedUntil, ...undated } = stored;
  if (level >= LEVEL_OF.translations) return undated;
  const { language, translations, ...untranslated } = undated;
  if (level >= LEVEL_OF.facts) return untranslated;
  const { code, name, also, transfers, cityListed, ...searchFields } = untranslated;
  return {
    ...(level >= LEVEL_OF.cities && searchFields),
    code: code ?? '',
    name: name ?? '',
    also: level >= LEVEL_OF.furtherNames ? (also ?? []) : [],
  };
}
