/** Names published runs in the output of an import. */
import type { RunKey } from '../../../client/index.js';

export function describeRunKey({ line, train, date }: RunKey): string {
  return `${line} ${train} ${date}`;
}
