/** Checks every error of the SDK that a test or a simulation sees against the reasons that docs/reference/sdk.md lists for the call. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RailkvClient } from '../../src/client/api.js';
import { isReason } from '../../src/proto/errors.js';
import { projectRoot } from './planted/project-root.js';

const reasonsIn = (text: string): string[] => (text.match(/\b[A-Z][A-Z_]+\b/g) ?? []).filter(isReason);

/** Returns the reasons of each call, such as `tickets.buy`: those of every call, its own, and those of each call that its entry refers to. */
export function parseListedReasons(page: string): Map<string, Set<string>> {
  const section = (name: string): string => page.split(`\n### ${name}\n`)[1]?.split('\n### ')[0] ?? '';
  const [introduction = '', properties = ''] = section('RailkvClient')
    .split(/\n#### (?:Methods|Properties)\n/)
    .filter((part, at) => at === 0 || part.includes('| Property |'));
  const [ofEveryCall = '', ...ofSomeCalls] = introduction.split('\nA call ');
  const entries = new Map<string, string>();
  for (const [, area = '', type = ''] of properties.matchAll(/`(\w+)` \| \[`(\w+Api)`\]/g))
    for (const entry of [type, type.replace('Api', 'OperatorApi')].flatMap((api) =>
      section(api).split('\n##### ').slice(1),
    )) {
      const name = /^(\w+)\(\)/.exec(entry)?.[1];
      const traits = [area, ...(/(Command|Order|Kv(Put|Txn))Options/.test(entry) ? ['requestId'] : [])];
      const common = ofSomeCalls.filter((rule) => traits.some((trait) => rule.includes(`\`${trait}\``)));
      if (name)
        entries.set(`${area}.${name}`, [...entry.split('###### Throws').slice(1), ...common].join('\n'));
    }
  const reasonsOf = (call: string): string[] => {
    const text = entries.get(call);
    if (text === undefined)
      throw new Error(`the reference refers to the reasons of ${call}, which is no call`);
    const others = [...text.matchAll(/reasons?\s+(?:of|as)\s+((?:`[\w.]+`(?:,\s+|\s+or\s+|\s+and\s+)?)+)/g)]
      .flatMap(([, names = '']) => names.match(/[\w.]+(?=`)/g) ?? [])
      .map((name) => (name.includes('.') ? name : `${call.split('.')[0]}.${name}`));
    return [...reasonsIn(text), ...others.flatMap(reasonsOf)];
  };
  return new Map(
    [...entries.keys()].map((call) => [call, new Set([...reasonsIn(ofEveryCall), ...reasonsOf(call)])]),
  );
}

let listed: Map<string, Set<string>> | undefined;
const unlisted = new Set<string>();

export function noteError(call: string, error: unknown): void {
  // The SDK of a build has its own class of errors.
  if (!(error instanceof Error) || error.name !== 'RailkvError' || !('reason' in error)) return;
  listed ??= parseListedReasons(readFileSync(join(projectRoot(), 'docs/reference/sdk.md'), 'utf8'));
  if (listed.get(call)?.has(String(error.reason)) === false)
    unlisted.add(`${call} threw ${error.reason}, which its reference does not list: ${error.message}`);
}

/** Returns the errors since the last call that the reference does not list. */
export function takeUnlistedReasons(): string[] {
  const found = [...unlisted];
  unlisted.clear();
  return found;
}

/** Notes the errors of a client. Unlike tracing, it returns each call's own promise, so the order of a simulation's events stays. */
export function watchingReasons(client: RailkvClient): RailkvClient {
  const watched = (area: object, areaName: string): object =>
    new Proxy(area, {
      get(_, name) {
        const method: unknown = Reflect.get(area, name);
        if (typeof method !== 'function' || typeof name !== 'string' || name === 'constructor') return method;
        return (...args: unknown[]) => watch(`${areaName}.${name}`, method.apply(area, args));
      },
    });
  const areas = Object.entries(client).filter(([, area]) => typeof area === 'object');
  return { ...client, ...Object.fromEntries(areas.map(([name, area]) => [name, watched(area, name)])) };
}

function watch(call: string, result: unknown): unknown {
  if (result instanceof Promise) result.catch((error) => noteError(call, error));
  else if (result && typeof result === 'object' && Symbol.asyncIterator in result && 'next' in result) {
    const next = (result.next as () => unknown).bind(result);
    result.next = () => watch(call, next());
  }
  return result;
}
