/** The warning of the commands whose times belong to no train, and which therefore use a fixed time zone unless the user names one. */
import { Option } from '@commander-js/extra-typings';
import type { RailkvClient } from '../client/index.js';
import { ignoreRefusal } from '../proto/errors.js';
import { DEFAULT_TIMEZONE } from './dates.js';

/** A command with this option warns when it connects. The default stays, because scripts rely on it. */
export class FixedZoneOption extends Option<'--timezone <zone>'> {
  constructor() {
    super(
      '--timezone <zone>',
      `time zone of dates and times (env RAILKV_TIMEZONE; default: ${DEFAULT_TIMEZONE})`,
    );
  }
}

/** Returns a warning if the trains run in another time zone than the default. */
export async function defaultZoneWarnings({ tickets }: RailkvClient, nowMs: number): Promise<string[]> {
  // Every command loads this file, including `serve`, and a node must not load the railway's code.
  const { BRIEFLY, clocksDiffer, firstRunOf } = await import('../railway/sales/railway-locale.js');
  const zone = (await firstRunOf(tickets, BRIEFLY).catch(ignoreRefusal))?.fromTimezone;
  if (zone === undefined || !clocksDiffer(zone, DEFAULT_TIMEZONE, nowMs)) return [];
  return [
    `dates and times are in the default time zone ${DEFAULT_TIMEZONE}, but the trains run in ${zone}: add --timezone ${zone}, or set RAILKV_TIMEZONE`,
  ];
}
