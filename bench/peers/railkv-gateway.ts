/** railkv with a national timetable and a web gateway, for searches and paid orders over HTTP. */
import { join } from 'node:path';
import type { Build } from '../cluster/builds.js';
import { PROCESS_KINDS, startDayCluster } from '../day/day-cluster.js';
import { type PassengerOptions, passengers } from '../day/passengers.js';
import { searchPaths } from '../day/timetable.js';
import { incompleteAlone, type SearchOptions, searches } from '../web/searches.js';
import type { Prepared, System } from './system.js';

export const railkvWithGateway = (name: string, { dist, ...setup }: Build): System => ({
  name,
  needs: [],
  start: async (directory, given) => {
    const timetable = await given.timetable();
    const cluster = await startDayCluster(directory, dist, timetable, setup);
    const options: SearchOptions = { origin: cluster.origin, paths: searchPaths(timetable), isChecked: true };
    const prepare = async (): Promise<Prepared> => ({ load: { module: searches, options } });
    const order = async (requests = 1): Promise<Prepared> => {
      const buying: PassengerOptions = {
        origin: cluster.origin,
        seeds: cluster.processes.seeds,
        trips: timetable.journeys(Math.ceil(requests)),
        receiptsFile: join(directory, 'receipts.json'),
      };
      return { load: { module: passengers, options: buying }, processes: 1 };
    };
    return {
      version: cluster.processes.railkv('--version').trim(),
      warmsUp: true,
      pids: cluster.pids.filter((_, at) => PROCESS_KINDS[at] === 'nodes'),
      servicePids: cluster.pids.filter((_, at) => PROCESS_KINDS[at] !== 'nodes'),
      ways: ({ kind }) => {
        if (kind === 'paid-national') return [{ name, prepare: order }];
        return kind === 'search' ? [{ name, prepare, check: () => incompleteAlone(options) }] : [];
      },
      stop: () => cluster.stop(),
    };
  },
});
