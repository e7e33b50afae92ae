/** The texts of the pages that show sold and ended orders. The texts that a ticket file has too are in src/railway/sales/texts. */
import { both } from '../../../sales/texts/language.js';

export const ORDER_TEXTS = {
  titleTrainCancelled: both('Train cancelled', '列车停运'),
  titleJustRefunded: both(
    (count: number) => (count === 1 ? '1 ticket is refunded' : `${count} tickets are refunded`),
    (count) => `已退 ${count} 张车票`,
  ),
  titleChecked: both('Your tickets are checked', '车票已检票'),
  titleArrived: both('This train has arrived', '本车次已到达'),
  titleMixed: both('These tickets were changed or refunded', '车票已改签或退票'),
  stateMixed: both('Changed or refunded', '已改签或退票'),
  journeyOf: both(
    (names: string) => `Journey of ${names}`,
    (names) => `${names} 的行程`,
  ),
  refundOf: both(
    (names: string) => `Refund for ${names}: `,
    (names) => `${names} 退票：`,
  ),
  changeOf: both(
    (names: string) => `Ticket change for ${names}: `,
    (names) => `${names} 改签：`,
  ),
  movedAmount: both(
    (amount: string) => `${amount} used for new tickets`,
    (amount) => `${amount} 已抵新票票款`,
  ),
  otherTrainsWithSeats: both('Next trains with free seats', '仍有余票的后续车次'),
  allTrains: both('All trains', '全部车次'),
  download: both('Download', '下载车票'),
  addToCalendar: both('Add to calendar', '添加到日历'),
  downloadHint: both('The downloaded ticket opens without a connection.', '下载的车票无需联网即可打开。'),
  amountPaid: both('Paid', '已支付'),
  amountRefunded: both('Refunded', '退款'),
  amountKept: both('Total after refunds', '退款后合计'),
  refundedCount: both(
    (count: number) => `${count} refunded`,
    (count) => `已退 ${count} 张`,
  ),
  paidAndRefunded: both(
    (paid: string, refunded: string) => `${paid} paid, refund of ${refunded}`,
    (paid, refunded) => `已付 ${paid}，退款 ${refunded}`,
  ),
  upcomingTrips: both('Upcoming trips', '待出行'),
  pastOrders: both('Past and cancelled', '历史订单'),
};
