/** The texts of the search's filters, its questions and its empty results. */
import { both } from '../../../sales/texts/language.js';

export const SEARCH_TEXTS = {
  whichPlace: both(
    (name: string) => `“${name}” fits several places. Which one do you mean?`,
    (name) => `“${name}”对应多个地点，请选择：`,
  ),
  filters: both('Time, passengers and sorting', '时间、人数与排序'),
  leavingFrom: both('Earliest departure', '出发时间不早于'),
  fromTime: both(
    (time: string) => `From ${time}`,
    (time) => `${time} 以后出发`,
  ),
  sortedBy: both(
    (order: string) => `By ${order.toLowerCase()}`,
    (order) => `按${order}排序`,
  ),
  pricesPerAdult: both('Prices for one adult', '成人单人票价'),
  anyTime: both('Any time', '不限'),
  sortBy: both('Sort by', '排序'),
  byDeparture: both('Departure', '出发最早'),
  byArrival: both('Arrival', '到达最早'),
  byDuration: both('Duration', '用时最短'),
  byPrice: both('Price', '价格最低'),
  onlyWithSeats: both('Only with seats', '只看有票'),
  applyFilters: both('Apply', '确定'),
  tooFewSeats: both(
    (count: number) => `Only ${count} left`,
    (count) => `仅剩 ${count} 张`,
  ),
  earlierTrains: both('Earlier trains', '更早的车次'),
  laterTrains: both('Later trains', '更晚的车次'),
  previousTrains: both('Previous trains', '上一页车次'),
  moreTrains: both('More trains', '更多车次'),
  noTrains: both('No trains on this day', '当日没有可售车次'),
  noTrainEver: both('No direct train connects these stations', '两站之间没有直达车次'),
  stationNotServed: both('No train serves one of these stations at present', '其中一个车站目前没有列车停靠'),
  dayHasPassed: both('This day has passed', '该日期已过'),
  lastTrainLeft: both('The last train of this day has left', '当日末班车已发车'),
  dayNotOnSale: both('This day is not on sale yet', '该日期尚未发售'),
  noTrainFits: both('No train fits your filters', '没有符合筛选条件的车次'),
  showAllTrains: both('Show all trains', '显示全部车次'),
  nextDayWithTrains: both(
    (date: string) => `Next day with trains: ${date}`,
    (date) => `下一个有车日期：${date}`,
  ),
  lastDayOnSale: both(
    (date: string) => `Last day on sale: ${date}`,
    (date) => `最晚可售日期：${date}`,
  ),
  otherCityStations: both(
    (journey: string) => `Trains from or to other stations: ${journey}`,
    (journey) => `查看同城其他车站：${journey}`,
  ),
};
