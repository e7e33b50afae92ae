import { expect, it } from 'vitest';
import { RailkvError, type TicketsApi } from '../client/index.js';
import { FakeTerminal, runWith } from './testing/fakes.js';
import { sampleOrder } from './testing/samples.js';

const found: TicketsApi['stations'] = async () => [
  { asked: 'VNP', station: { code: 'VNP', name: '北京南', also: ['Beijing South'] }, lines: [], near: [] },
  { asked: 'AOH', station: { code: 'AOH', name: '上海虹桥' }, lines: [], near: [] },
];

async function show(env: Record<string, string>, flags: string[] = [], stations = found): Promise<string> {
  const apis = { tickets: { order: async () => sampleOrder(), stations } };
  const terminal = Object.assign(new FakeTerminal(), { env });
  return (await runWith(['order', sampleOrder().reference, ...flags], apis, terminal)).stdout;
}

it.each([{}, { LANG: 'C.UTF-8' }, { LANG: 'de_DE.UTF-8' }, { LANG: 'zh_CN.UTF-8', LC_ALL: 'en_GB' }])(
  'the locale %o gets the Latin names that the timetable has',
  async (env) => {
    expect(await show(env)).toContain('Beijing South 09:00 - 上海虹桥 13:48');
  },
);

it("a reader of Chinese, a script and a failed lookup get the timetable's names", async () => {
  expect(await show({ LANG: 'zh_CN.UTF-8' })).toContain('北京南 09:00');
  expect(await show({}, ['-o', 'json'])).toContain('"北京南"');
  const fails = () => Promise.reject(new RailkvError('NO_LEADER', 'no leader'));
  expect(await show({}, [], fails)).toContain('北京南 09:00');
});

it("the locale's own translation wins, and a shared name gets its code", async () => {
  const translations = [{ language: 'de', text: 'Peking Süd' }];
  const stations: TicketsApi['stations'] = async () => [
    { asked: 'VNP', station: { code: 'VNP', name: '北京南', translations }, lines: [], near: [] },
    {
      asked: 'AOH',
      station: { code: 'AOH', name: '上海虹桥', sharedNames: ['上海虹桥'] },
      lines: [],
      near: [],
    },
  ];
  expect(await show({ LANG: 'de_DE.UTF-8' }, [], stations)).toContain(
    'Peking Süd 09:00 - 上海虹桥 (AOH) 13:48',
  );
});
