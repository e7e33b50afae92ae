/** The former keys and values of cluster.yaml. A cluster file is stored data, so a name that any release accepted is read forever. */
import { field } from '../../env/json.js';

export interface Rename {
  readonly section: string;
  readonly key: string;
  /** The former value of `key`. Without it, `key` itself is the former name. */
  readonly value?: string;
  /** The present name of the key or the value. */
  readonly now: string;
}

export const RENAMES: readonly Rename[] = [
  { section: 'cluster', key: 'sales', value: 'told', now: 'notify' },
  { section: 'limits', key: 'answers', now: 'responseCache' },
  { section: 'limits', key: 'checkpointsAtOnce', now: 'concurrentCheckpoints' },
];

/** Returns the content of a cluster file with the present names. A former key beside its present one stays, so that the schema refuses it. */
export function withPresentNames(content: unknown): unknown {
  const copy = structuredClone(content);
  for (const { section, key, value, now } of RENAMES) {
    const found = field(field(copy, section), key);
    if (found === undefined) continue;
    const settings = field(copy, section) as Record<string, unknown>;
    if (found === value) settings[key] = now;
    else if (value === undefined && !(now in settings)) {
      settings[now] = found;
      delete settings[key];
    }
  }
  return copy;
}
