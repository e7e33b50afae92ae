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
  sumsOfBooking: both(
    'These amounts are for the whole booking, and are the same on the page of each of its trains.',
    '以上为整个预订的金额，各车次的订单页面显示相同。',
  ),
  wholeBooking: both('The whole booking: ', '整个预订：'),
  secondPaymentRefund: both(
    'You paid twice for this order. Second payment: ',
    '本订单被重复支付。重复的款项：',
  ),
  correctedRefund: both('Payment for the reservation before your correction: ', '修改前订单的付款：'),
  correctedPayment: both(
    'You had begun to pay before you changed your reservation. That payment does not pay for this order. If it arrives, it is returned in full.',
    '您在修改订单前已发起支付。该款项不能用于本订单，如到账将全额退还。',
  ),
  amountSurplus: both('Payments that bought no ticket', '未用于购票的付款'),
  amountPaid: both('Paid', '已支付'),
  amountRefunded: both('Refunded', '退款'),
  amountPending: both('Refund on its way', '退款处理中'),
  amountFailed: both('Refund failed, still owed to you', '退款失败，仍应退还'),
  earlierChangeFee: both('Fee for an earlier change', '此前的改签费'),
  includesFees: both(
    (amount: string) => `This total includes ${amount} in fees for refunds and changes.`,
    (amount) => `合计中含退票及改签手续费 ${amount}。`,
  ),
  markRefundFailed: both('Refund failed: contact the railway', '退款失败，请联系铁路客服'),
  notReturned: both(
    (amount: string) => `${amount} not returned`,
    (amount) => `${amount} 尚未退回`,
  ),
  refundEndsChange: both(
    (train: string) => `This refund also cancels your unpaid change to ${train}.`,
    (train) => `退票的同时，将取消您尚未支付的改签订单（${train}）。`,
  ),
  amountKept: both('Total after refunds', '退款后合计'),
  refundedCount: both(
    (count: number) => `${count} refunded`,
    (count) => `已退 ${count} 张`,
  ),
  paidAndRefunded: both(
    (paid: string, refunded: string) => `${paid} paid, refund of ${refunded}`,
    (paid, refunded) => `已付 ${paid}，退款 ${refunded}`,
  ),

  // An order that was not paid
  nothingCharged: both('Nothing was charged.', '没有扣款。'),
  nothingChargedYet: both(
    'Nothing was charged, because the bank has no payment for this order. You can try again, also with another card.',
    '银行未收到本订单的付款，没有扣款。您可以重新支付，也可以换一张卡。',
  ),
  nothingReceived: both(
    'We have received no payment. If one still arrives, it is refunded in full.',
    '我们没有收到付款。如之后收到，将全额退还。',
  ),
  paidTooLate: both(
    'Your payment arrived after the order had ended, so it is refunded in full.',
    '您的付款在订单关闭后才到账，将全额退还。',
  ),
  stateWrongAmount: both('Wrong amount paid', '支付金额有误'),
  titleWrongAmount: both('The amount paid was wrong', '支付金额有误，订单已关闭'),
  wrongAmount: both(
    (paid: string, due: string) =>
      `The bank sent ${paid} instead of ${due}, so no tickets were issued, and the payment is refunded in full. Please order again.`,
    (paid, due) => `银行到账 ${paid}，而应付金额为 ${due}，因此未能出票，款项将全额退还。请重新购票。`,
  ),

  // The parts of a page that could not be read
  unreadTrips: both(
    'We could not check whether your trains are cancelled or late.',
    '暂时无法查询您的车次是否停运或晚点。',
  ),
  unreadPassengers: both(
    'We could not load the names of your saved passengers.',
    '暂时无法加载常用乘车人的称呼。',
  ),
  unreadTerms: both(
    'We could not load the refund terms and fare conditions.',
    '暂时无法加载退票规定和优惠票说明。',
  ),
  unreadContact: both(
    'We could not check whether we can notify you by e-mail.',
    '暂时无法查询您的邮件通知设置。',
  ),
  unreadSeats: both('We could not load the seat map.', '暂时无法加载座位图。'),
  unreadOrder: both('We could not load your earlier order.', '暂时无法加载您的原订单。'),
  unreadChanges: both(
    'We could not check whether this order has an unpaid change or an earlier payment.',
    '暂时无法查询本订单是否有未支付的改签或此前的付款。',
  ),
  unreadChangeFees: both(
    'We could not load the fee for an earlier change. Any such fee is refunded on top of the amount below.',
    '暂时无法查询此前的改签费。如有，将在下方金额之外另行退还。',
  ),

  // My orders
  upcomingTrips: both('Upcoming trips', '待出行'),
  pastOrders: both('Past and cancelled', '历史订单'),
};
