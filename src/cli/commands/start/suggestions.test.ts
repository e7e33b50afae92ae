import { expect, it } from 'vitest';
import { simGateway } from '../../../../test/web/sim-gateway.js';
import { clusterExport, suggestCommands } from './suggestions.js';

it('names the stations in English if the timetable has a translation', async () => {
  const { railway, cluster } = await simGateway();
  const stations = [{ code: 'VNP', name: '北京南', also: ['Beijing South'] }];
  await railway.tickets.registerLines([{ line: 'jinghu', name: '', stations }]);
  const [query] = await suggestCommands(railway, [], [], 'railkv', {
    train: 'G1',
    from: 'VNP',
    to: 'AOH',
    date: '2026-12-02',
  });
  cluster.shutDown();
  expect(query).toContain("--from 'Beijing South'");
});

it('suggests an export when other commands would not find this cluster', () => {
  const nodes = [{ client: '127.0.0.1:17201' }, { client: '127.0.0.1:17202' }];
  expect(clusterExport('/srv/other.yaml', nodes)).toEqual([
    'export RAILKV_CLUSTER=127.0.0.1:17201,127.0.0.1:17202',
  ]);
  expect(clusterExport('./cluster.yaml', nodes)).toEqual([]);
  expect(clusterExport(undefined, nodes)).toEqual([]);
});
