/** Finds the time zone of the commands whose times belong to no train. It is that of the railway's trains, unless the user names one. */
import { Option } from '@commander-js/extra-typings';
import type { RailkvClient } from '../client/index.js';
import { ignoreRefusal } from '../proto/errors.js';

/** A command with this option reads the trains' time zone when it connects. */
export class RailwayZoneOption extends Option<'--timezone <zone>'> {
  constructor() {
    super(
      '--timezone <zone>',
      'time zone of dates and times (env RAILKV_TIMEZONE; default: that of the trains)',
    );
  }
}

/** Returns the zone in which to show times, or undefined if no train can be read. */
export async function shownZone({ tickets }: RailkvClient): Promise<string | undefined> {
  // Every command loads this file, including `serve`, and a node must not load the railway's code.
  const { BRIEFLY, firstRunOf } = await import('../railway/sales/railway-locale.js');
  return (await firstRunOf(tickets, BRIEFLY).catch(ignoreRefusal))?.fromTimezone;
}
