/** The texts of journeys with changes. */
import { both } from '../../../sales/texts/language.js';

export const CONNECTION_TEXTS = {
  connectionCount: both(
    (count: number) => (count === 1 ? '1 connection' : `${count} connections`),
    (count) => `${count} 个中转方案`,
  ),
  noJourneyLeft: both(
    'No direct train, and no connection with free seats is left on this day',
    '没有直达车次，当日也没有尚有余票的中转方案',
  ),
  noReturnAfterArrival: both(
    'No train of this day leaves after your outward journey arrives',
    '去程到达后，当日已没有返程车次',
  ),
  noDirectTrains: both('No direct train', '没有直达车次'),
  connectionsMissing: both(
    'Connections cannot be searched at the moment. Please try again shortly.',
    '暂时无法查询中转方案，请稍后再试。',
  ),
  changeCount: both(
    (count: number) => (count === 1 ? '1 change' : `${count} changes`),
    (count) => `换乘 ${count} 次`,
  ),
  trainNamed: both(
    (train: string) => `Train ${train}`,
    (train) => `${train} 次`,
  ),
  oneAdult: both('1 adult', '1 位成人'),
  oneWay: both('One way', '单程'),
  outwardOnly: both('Outward journey only', '仅去程'),
  returnOnly: both('Journey back only', '仅返程'),
  guaranteed: both('Guaranteed connection', '保证接续'),
  fastestConnection: both('Fastest', '用时最短'),
  connectionPrice: both(
    (price: string) => `from ${price}`,
    (price) => `${price} 起`,
  ),
  chooseConnection: both('Choose', '预订'),
  changeTrains: both(
    (wait: string) => `${wait} to change trains`,
    (wait) => `同站换乘，间隔 ${wait}`,
  ),
  changeStations: both(
    (wait: string, station: string) => `${wait} to make your own way to ${station}`,
    (wait, station) => `请自行前往${station}，间隔 ${wait}`,
  ),
  otherStation: both('Different station', '异站换乘'),
  longWait: both('Long wait', '等候较久'),
  connectionMissed: both('The next train leaves before you arrive', '后续列车将在您到达前发车'),
};
