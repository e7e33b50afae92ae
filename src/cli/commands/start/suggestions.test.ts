import { expect, it } from 'vitest';
import { simGateway } from '../../../../test/web/sim-gateway.js';
import { suggestCommands } from './suggestions.js';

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
