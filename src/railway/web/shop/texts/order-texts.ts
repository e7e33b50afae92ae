/** The texts of the pages that show sold and ended orders. The texts that a ticket file has too are in src/railway/sales/texts. */
import { both } from '../../../sales/texts/language.js';

export const ORDER_TEXTS = {
  titleTrainCancelled: both('Train cancelled', '列车停运'),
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
    (paid: string, refunded: string) => `${paid} paid, ${refunded} returned`,
    (paid, refunded) => `已付 ${paid}，退款 ${refunded}`,
  ),
  upcomingTrips: both('Upcoming trips', '待出行'),
  pastOrders: both('Past and cancelled', '历史订单'),
};
