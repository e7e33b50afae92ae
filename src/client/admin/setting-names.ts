/** Checks the names in a change of the placement settings, because the encoder silently drops a name that it does not know. */
import type { pb } from '../../proto/index.js';
import { checkObject, invalidArgument } from '../arguments.js';
import type { ClientEnv } from '../options.js';

const NAMES = Object.keys({
  maintenance: true,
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
  backup: true,
  trustedAgencies: true,
} satisfies Record<Exclude<keyof pb.PlacementSettings.$Properties, `$${string}`>, true>);

/**
 * Warns about each unknown name beside known ones.
 * @throws RailkvError INVALID_REQUEST if there are only unknown names
 */
export function checkSettingNames(settings: object, env: Pick<ClientEnv, 'warn'>): void {
  checkObject(settings, 'settings');
  const given = Object.entries(settings).flatMap(([name, value]) => (value == null ? [] : name));
  const unknown = given.filter((name) => !NAMES.includes(name));
  const known = `the settings are ${NAMES.join(', ')}`;
  if (unknown.length > 0 && unknown.length === given.length)
    throw invalidArgument(
      'settings',
      `the change names no known setting, only ${given.join(', ')}: ${known}`,
    );
  for (const name of unknown)
    env.warn?.(`operations.setSettings ignores the unknown setting ${name}: ${known}`);
}
