/** Checks the names in a change of the placement settings, because the encoder silently drops a name that it does not know. */
import type { pb } from '../../proto/index.js';
import { checkObject, invalidArgument } from '../arguments.js';

/** Has every field of a message, so that the compiler reports a missing one. A nested message has the names of its own fields. */
type NamesOf<Message> = {
  readonly [Name in Exclude<keyof Message, `$${string}`>]: NonNullable<Message[Name]> extends
    | string
    | number
    | boolean
    | unknown[]
    ? true
    : NamesOf<NonNullable<Message[Name]>>;
};

interface Names {
  readonly [name: string]: true | Names;
}

const NAMES: NamesOf<pb.PlacementSettings> = {
  maintenance: { on: true, repairs: true, reason: true, sinceMs: true, caller: true },
  disconnectedAfterMs: true,
  downAfterMs: true,
  operatorsMax: true,
  arrivingMax: true,
  leavingMax: true,
  repairsMax: true,
  transfersMax: true,
  splitCommandsPerSecond: true,
  splitAfterMs: true,
  balancePercent: true,
  sales: true,
  backup: { expected: true },
  trustedAgencies: { names: true },
};

/** @throws RailkvError INVALID_REQUEST if a name at any depth is unknown */
export function checkSettingNames(settings: object, known: Names = NAMES, path = 'settings'): void {
  checkObject(settings, path);
  for (const [name, value] of Object.entries(settings)) {
    if (value == null || name.startsWith('$')) continue; // The decoder keeps the fields of a newer node under such a name.
    const nested = Object.hasOwn(known, name) ? known[name] : undefined;
    if (nested === undefined)
      throw invalidArgument(
        `${path}.${name}`,
        `${path}.${name} is not a setting, so nothing was changed: use one of ${Object.keys(known).join(', ')}`,
      );
    if (nested !== true) checkSettingNames(value, nested, `${path}.${name}`);
  }
}
