import { expect, it } from 'vitest';
import { stationName } from './station-name.js';

it.each([
  ['西安北', ['EAY', 'xian_n', 'Stop7', 'cn:Xian', "Xi'an North", 'Xianbei'], "Xi'an North", '西安北'],
  ['Köln Hbf', ['Keulen', '科隆'], 'Köln Hbf', '科隆'],
  ['Київ', ['Киев', 'Kyiv'], 'Kyiv', 'Київ'],
  ['北京南', ['VNP'], '北京南', '北京南'],
])('names %s with the aliases %j in English and Chinese', (name, also, english, chinese) => {
  const station = { code: 'X', name, also };
  expect([stationName(station, 'en'), stationName(station, 'zh')]).toEqual([english, chinese]);
});
