/** The texts of itineraries, ticket changes and the waitlist. */
import { CHOICES_MAX } from '../../../../rules/orders/order-links.js';
import { both } from '../../../sales/texts/language.js';

export const BOOKING_TEXTS = {
  // Itineraries
  returnDate: both('Return (optional)', '返程日期（选填）'),
  returnTooEarly: both('Choose the day of departure or a later one.', '返程日期不能早于出发日期。'),
  returnNotOnSale: both(
    (lastDay: string) =>
      `This day is not on sale yet. Choose an earlier one, or buy the return later. ${lastDay}`,
    (lastDay) => `该日期尚未发售。请选择更早的日期，或稍后再购买返程车票。${lastDay}`,
  ),
  chooseOutward: both(
    (date: string) => `Choose your outward journey. The return on ${date} comes next.`,
    (date) => `请先选择去程，随后选择 ${date} 的返程。`,
  ),
  chooseReturn: both(
    (trains: string, arrival: string) =>
      `Choose your return journey. You travel out on ${trains}, arriving ${arrival}.`,
    (trains, arrival) => `请选择返程。已选去程 ${trains}，${arrival} 到达。`,
  ),
  changeOutward: both('Choose another outward journey', '重新选择去程'),
  outward: both('Outward', '去程'),
  inbound: both('Return', '返程'),
  trainsAndClasses: both('Trains and classes', '车次和席别'),
  allOrNone: both(
    'You get seats on all these trains or on none, and pay once.',
    '各程车票同时预订成功或同时失败，只需支付一次。',
  ),
  termsByTrain: both(
    (train: string) =>
      `These times are for ${train}. The fee for each other train counts from its own departure.`,
    (train) => `以上时间适用于 ${train}，其他车次按各自的发车时间计算退票费。`,
  ),
  alreadyOrdered: both(
    'You have already placed this order. To correct it, cancel it first.',
    '该订单已提交。如需修改，请先取消原订单。',
  ),
  howToCorrect: both(
    'To correct a passenger, cancel this order, and then press “Order again”. This browser keeps your input.',
    '如需更正乘车人，请先取消本订单，再点击“重新下单”。本浏览器会保留您填写的内容。',
  ),
  orderAgain: both('Order again', '重新下单'),
  cancelBookingDetail: both(
    'You give up everything that this unpaid order holds, and you can cancel only a limited number of orders a day.',
    '该未支付订单的所有座位或候补排位将一并取消，且每天可取消的次数有限。',
  ),
  journeyDownloadHint: both(
    'The download has the tickets for all your trains. You can open it offline, and print it.',
    '下载的文件包含各程车票，可离线打开和打印。',
  ),
  ticketsByTrain: both('Tickets for each train', '各程车票'),
  stateConfirming: both('Confirming', '确认中'),
  titleConfirming: both('We are confirming your tickets', '正在确认您的车票'),
  confirmingDetail: both(
    'Some tickets are still being confirmed. Their seats are held for you, and there is nothing more to pay.',
    '部分车票仍在确认中，座位已为您保留，无需再次支付。',
  ),
  awaitsLinkedOrder: both(
    'This train was ordered together with another one, and its order is still being updated.',
    '本车次与其他车次一并预订，订单状态仍在更新中。',
  ),
  titleBroken: both('Your connection is broken', '您的行程无法按计划换乘'),
  brokenDetail: both(
    (train: string) =>
      `${train} is cancelled or can no longer be reached in time. You can change or refund the affected tickets without a fee. They stay valid until you do.`,
    (train) => `${train} 已停运或无法及时换乘。相关车票可免费改签或退票，办理前仍然有效。`,
  ),
  titlePartWithdrawn: both('A train of this booking is cancelled', '本次行程中有列车停运'),
  partWithdrawn: both(
    (train: string) => `The railway has cancelled the journey on ${train}, and refunds its fare.`,
    (train) => `${train} 的行程已被铁路取消，票款将全额退还。`,
  ),
  titlePartSuspended: both('A train of this booking may be cancelled', '本次行程中有列车可能停运'),
  partSuspended: both(
    (train: string) => `${train} may be cancelled. Its tickets can be changed or refunded without a fee.`,
    (train) => `${train} 可能停运，相关车票可免费改签或退票。`,
  ),
  affects: both(
    (names: string) => `This affects ${names}.`,
    (names) => `涉及乘车人：${names}。`,
  ),
  corrected: both('You have changed this reservation.', '该订单已修改。'),
  showCorrection: both('Show the new reservation', '查看新订单'),
  changeFree: both('Change without a fee', '免费改签'),
  refundFree: both('Refund without a fee', '免费退票'),
  keepsOtherTrains: both('You keep your tickets for the other trains.', '其他各程车票不受影响。'),
  refundPart: both('Choose other trains or passengers', '重新选择车次或乘车人'),
  chooseRefundTrains: both('On which trains?', '请选择要退票的车次'),
  chooseOneTrain: both('Choose at least one train.', '请至少选择一个车次。'),
  notOnTheseTrains: both(
    'The chosen passengers have no valid tickets for the chosen trains.',
    '所选乘车人没有所选车次的有效车票。',
  ),
  refundedSoFar: both(
    (trains: string) => `Your tickets for ${trains} are refunded. Please confirm the rest again.`,
    (trains) => `${trains} 的车票已退，其余车票请重新确认。`,
  ),
  seatsFor: both(
    (route: string) => `Seats from ${route}`,
    (route) => `${route} 的座位`,
  ),
  findReplacement: both(
    (route: string) => `Find another train from ${route}`,
    (route) => `查找 ${route} 的其他车次`,
  ),

  // Ticket changes
  changeTickets: both('Change tickets', '改签'),
  chooseChange: both('Which tickets do you want to change?', '请选择要改签的车票'),
  otherPassengers: both('Choose other passengers', '重新选择乘车人'),
  chooseNewTrain: both('Choose the new train', '选择新车次'),
  noTrainToChangeTo: both(
    'No other direct train has enough seats on this day. Try another day.',
    '当日没有其他余票充足的直达车次，请选择其他日期。',
  ),
  doesNotConnect: both('Does not connect with your other trains', '无法与您的其他车次衔接'),
  nearTicketTime: both('Near my train', '原车次前后'),
  otherStations: both('Other stations', '更改车站'),
  confirmChange: both('Confirm your change', '确认改签信息'),
  oldTrain: both('Your current train', '原车次'),
  newTrain: both('Your new train', '新车次'),
  oldFares: both('Current tickets', '原票票款'),
  newFares: both('New tickets', '新票票款'),
  changeFee: both('Fee', '手续费'),
  feeForChange: both(
    (percent: number) => `Change fee (${percent}% of the current tickets)`,
    (percent) => `改签费（原票票款的 ${percent}%）`,
  ),
  feeOnDifference: both(
    (percent: number) => `Refund fee (${percent}% of the difference that is returned)`,
    (percent) => `退票费（应退差额的 ${percent}%）`,
  ),
  refundStillFree: both(
    (when: string) =>
      `You have only just paid, so you can instead refund these tickets without a fee until ${when}, and buy new ones.`,
    (when) => `您刚完成支付，也可以在 ${when} 前免费退票，再购买新车票。`,
  ),
  changeSeparately: both(
    (names: string) => `${names} can change without a fee, but the others cannot. Please make two changes.`,
    (names) => `${names} 可免费改签，其他乘车人须支付手续费。请分两次办理改签。`,
  ),
  changeOnly: both(
    (names: string) => `Begin with ${names}`,
    (names) => `先为 ${names} 改签`,
  ),
  unpaidChange: both(
    (train: string) =>
      `Your change to ${train} is not paid yet. Until you pay, the current tickets stay valid.`,
    (train) => `改签至 ${train} 的订单尚未支付。支付前原票仍然有效。`,
  ),
  showUnpaidChange: both('Pay or cancel the change', '支付或取消改签'),
  changeCost: both('Cost of the change', '改签实际费用'),
  paysInFull: both(
    (refund: string) =>
      `You pay for the new tickets in full, and then get ${refund} back for the current ones. Those stay valid until you have paid.`,
    (refund) => `请全额支付新票票款，支付后将退还原票款 ${refund}。支付前原票仍然有效。`,
  ),
  oldTrainCancelled: both(
    'Your old train is cancelled and refunded in full. Pay to buy these tickets, or cancel this order.',
    '原车次已停运，票款将全额退还。您可以支付以购买新车票，或取消本订单。',
  ),
  changeIsVoid: both(
    'This change can no longer be made, because a ticket that it would replace has been refunded or changed. Please cancel this order.',
    '原车票已退票或改签，本次改签无法继续办理。请取消本订单。',
  ),
  forcedChangeTerms: both(
    'This change does not use up the one change that a ticket allows.',
    '本次改签不占用车票的改签次数。',
  ),
  changeFeeRefund: both('Change fee: ', '改签费：'),
  changeTerms: both(
    'You can change a ticket once, unless its train is disrupted. A change does not lower the fee for a later refund.',
    '除列车晚点、调整或停运外，每张车票只能改签一次。改签不会降低此后退票的手续费。',
  ),
  changeLastLegFirst: both(
    'To move a whole journey to a later time, change its last train first. For an earlier time, begin with its first train.',
    '如需推迟整个行程，请从最后一程开始改签；如需提前，请从第一程开始。',
  ),
  changeNow: both('Change now', '确认改签'),
  backToOrder: both('Back to the order', '返回订单'),
  stateChanged: both('Changed', '已改签'),
  titleChanged: both('These tickets were changed', '车票已改签'),
  changedFor: both(
    (names: string) => `New tickets replace those of ${names}.`,
    (names) => `${names} 的车票已改签。`,
  ),
  showNewTickets: both('Show the new tickets', '查看新车票'),
  replacesOld: both('These tickets replace your earlier ones.', '这是改签后的车票。'),
  changeNotMade: both('This change was not completed.', '本次改签未完成。'),
  showOldOrder: both('Show the earlier order', '查看原订单'),
  amountReused: both('Paid with the earlier fares', '以原票款抵扣'),
  amountMoved: both('Used for the new tickets', '已抵新票票款'),

  // The waitlist
  joinWaitlist: both('Join the waitlist', '候补购票'),
  waitlistIntro: both(
    'Seats that come back go to the waitlist first, in order of joining. You pay in advance, and get everything back if you get no seats.',
    '退回的车票将按候补顺序优先分配。候补须预付票款，未兑现则全额退还。',
  ),
  yourChoices: both('Your choices', '候补车次'),
  choicesHint: both(
    `You can wait for up to ${CHOICES_MAX} trains, and get the first that has seats for all passengers.`,
    `最多可候补 ${CHOICES_MAX} 个车次，最先有足够余票的车次将为您出票。`,
  ),
  moreChoices: both('Add sold-out trains on', '添加该日已售完的车次'),
  showTrains: both('Show trains', '查看车次'),
  noMoreChoices: both('No other train has a waitlist on this day.', '当日没有其他可候补的车次。'),
  waitUntil: both('Wait until', '候补截止时间'),
  prepayment: both('Prepayment', '预付款'),
  prepaymentRefund: both('Rest of the prepayment: ', '预付款差额：'),
  prepayHint: both(
    'You prepay the most expensive choice, and get any difference back.',
    '按所选车次的最高票价预付，出票后退还差额。',
  ),
  titlePrepay: both('Pay to stay on the waitlist', '请支付候补预付款'),
  stateWaiting: both('On the waitlist', '候补中'),
  titleWaiting: both('You are on the waitlist', '正在为您候补'),
  waitingDetail: both(
    'You can close this page. We issue your tickets as soon as there are seats, and refund everything if there are none by this time.',
    '您可以关闭本页。有余票时将自动出票，截止时仍未兑现则全额退款。',
  ),
  placeNumber: both(
    (place: number) => `Place ${place} on the waitlist`,
    (place) => `候补第 ${place} 位`,
  ),
  choiceClosed: both('No longer available', '已无法候补'),
  seatsHeld: both('Seats are reserved', '座位已保留'),
  leaveWaitlist: both('Leave the waitlist', '取消候补'),
  leaveQuestion: both('Leave the waitlist?', '确定取消候补吗？'),
  leaveDetail: both(
    'You lose your place on all chosen trains, and get the whole prepayment back.',
    '所有车次的候补排位将失效，预付款全额退还。',
  ),
  stateWaitEnded: both('Waitlist ended', '候补已结束'),
  titleWaitEnded: both('You are no longer on this waitlist', '本车次的候补已结束'),
  stateServed: both('Served on another train', '已候补到其他车次'),
  titleServed: both('You have seats on another train', '已为您候补到其他车次'),
  servedElsewhere: both('Another of your choices had seats first.', '您候补的另一车次已先行兑现。'),
};
