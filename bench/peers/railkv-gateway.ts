/** railkv with a national timetable and a web gateway, for the searches over HTTP. */
import { PROCESS_KINDS, startDayCluster } from '../day/day-cluster.js';
import { searchPaths } from '../day/timetable.js';
import { incompleteAlone, type SearchOptions, searches } from '../web/searches.js';
import type { Prepared, System } from './system.js';

export const railkvWithGateway = (name: string, dist: string, linesPerGroup?: number): System => ({
  name,
  needs: [],
  start: async (directory, given) => {
    const timetable = await given.timetable();
    const cluster = await startDayCluster(directory, dist, timetable, linesPerGroup);
    const options: SearchOptions = { origin: cluster.origin, paths: searchPaths(timetable), isChecked: true };
    const prepare = async (): Promise<Prepared> => ({ load: { module: searches, options } });
    return {
      version: cluster.processes.railkv('--version').trim(),
      warmsUp: true,
      pids: cluster.pids.filter((_, at) => PROCESS_KINDS[at] === 'nodes'),
      servicePids: cluster.pids.filter((_, at) => PROCESS_KINDS[at] !== 'nodes'),
      ways: ({ kind }) =>
        kind === 'search' ? [{ name, prepare, check: () => incompleteAlone(options) }] : [],
      stop: () => cluster.stop(),
    };
  },
});
