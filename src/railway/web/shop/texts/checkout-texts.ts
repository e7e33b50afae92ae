/** The texts of the checkout, from the passenger form to the payment. */
import { LABEL_LENGTH_MAX, SAVED_PASSENGERS_MAX } from '../../../sales/rules/passenger-rules.js';
import { both } from '../../../sales/texts/language.js';

export const CHECKOUT_TEXTS = {
  // Saved passengers
  label: both('Save as (optional)', '保存为常用乘车人（选填）'),
  labelExample: both('A name, for next time', '称呼，方便下次选择'),
  invalidLabel: both(
    `Enter a name of at most ${LABEL_LENGTH_MAX} characters, without a long number.`,
    `请输入不超过 ${LABEL_LENGTH_MAX} 个字的称呼，不要包含长串数字。`,
  ),
  savedPassengers: both('Saved passengers', '常用乘车人'),
  manageSaved: both('Edit the list', '管理'),
  addSaved: both('Add', '添加'),
  otherNumber: both('Enter another number', '改用其他证件'),
  savedIntro: both(
    `You can save up to ${SAVED_PASSENGERS_MAX} passengers by giving them a name when you buy a ticket. We keep the name and the last four characters of the document number, and not the whole number.`,
    `购票时为乘车人填写称呼即可保存，最多 ${SAVED_PASSENGERS_MAX} 位。我们只保存称呼和证件号码的后四位，不保存完整号码。`,
  ),
  noSavedPassengers: both('You have no saved passengers.', '暂无常用乘车人。'),

  // The form
  preferenceAndSaving: both('Seat preference, save for next time', '座位偏好、保存乘车人'),
  clearForm: both('Clear the form', '清空表单'),
  clearSeats: both('Clear the seats', '清除选座'),
  noSeatChosen: both('Any seat', '不限座位'),
  seatsLost: both(
    'A seat that you chose has been taken. Please choose another.',
    '您选择的座位已被占用，请重新选座。',
  ),
  freeNeedsPaying: both(
    'A passenger who travels free needs a paying passenger. Please add one to this order.',
    '免费乘车人须有付费乘车人同行，请在本订单中添加。',
  ),
  stillTrying: both(
    'The shop is not responding at the moment. Your input is kept, and we keep trying.',
    '系统暂时没有响应。您填写的内容已保留，我们会继续尝试。',
  ),
  updateSummary: both('Update the summary', '更新订单信息'),
  emailHeading: both('Tickets and changes by e-mail', '通过邮件接收车票和通知'),
  emailWhy: both(
    'We send your tickets, and write to you if your train is late, changed or cancelled. This setting applies to all your orders.',
    '我们将向您发送车票，并在列车晚点、调整或停运时通知您。此设置适用于您的所有订单。',
  ),

  // A class that cannot be ordered
  passengersKept: both(
    'We have kept your passengers. They are filled in when you choose another class or train.',
    '已为您保留乘车人信息，选择其他席别或车次后将自动填入。',
  ),
  otherClasses: both('Other classes of this train', '本车次的其他席别'),
  nextTrains: both('The next trains', '后续车次'),

  // Changes during a wait
  roomDrawAt: both(
    (when: string) => `Places are drawn by lot on ${when}, so arriving earlier or reloading does not help.`,
    (when) => `将于 ${when} 随机抽签排序，提前进入或刷新页面不会改变顺序。`,
  ),
  opensLater: both(
    (station: string) =>
      `Tickets from ${station} go on sale at the time above. Turns begin then, in the order of the queue.`,
    (station) => `${station}出发的车票将于上述时间起售，届时按排队顺序购票。`,
  ),
  roomEndsEarly: both(
    'The queue does not last until this sale opens, so your place gives you no priority. Your turn comes at the opening.',
    '排队在起售前结束，您的排位不再享有优先权。起售时即可提交订单。',
  ),
  roomRejoining: both(
    'The queue has restarted, or your place is no longer valid. You get a new place, and your passengers are kept.',
    '排队已重新开始或原排位已失效。您将重新排队，乘车人信息已保留。',
  ),
  waitStopped: both(
    'The railway has stopped this sale for now. Your order waits until the sale resumes.',
    '铁路方面已暂停售票，您的订单将等待至恢复售票。',
  ),
  waitAmended: both(
    (why: string) => `The railway has changed your train. Your order is for the times below. Reason: ${why}`,
    (why) => `您的车次已调整，订单以下方时刻为准。原因：${why}`,
  ),
  seatsAreWish: both(
    'If a seat that you chose is gone by your turn, we reserve other seats.',
    '如轮到您时所选座位已售出，我们将为您安排其他座位。',
  ),
  otherSeats: both(
    'A seat that you chose was gone by your turn, so we have reserved other seats. Please check them below.',
    '轮到您时所选座位已售出，我们已为您安排其他座位，请在下方核对。',
  ),
  waitLost: both('We cannot place your order', '无法提交您的订单'),
  passKept: both(
    'Your passengers are kept. While the queue lasts, your place is valid for its other trains.',
    '乘车人信息已保留。排队结束前，您的排位对本次发售的其他车次仍然有效。',
  ),
  trainsInstead: both('Other trains on this day', '当天其他车次'),
  waitLeft: both(
    'Your order is placed only while its waiting page is open. If you change this form, submit it again. Your place is kept.',
    '只有排队页面保持打开，订单才会提交。如修改本表单，请重新提交。您的排位将保留。',
  ),
  backToWait: both('Back to the waiting page', '返回排队页面'),
  waitEdited: both(
    'Your order no longer waits, because it was changed in another tab. Submit this form to wait again. Your place is kept.',
    '订单已在其他标签页中修改，不再等待提交。请重新提交本表单，您的排位将保留。',
  ),

  // Correcting and cancelling a reservation
  pleaseCheck: both(
    (length: number) => `Please check these ${length} characters:`,
    (length) => `请核对证件号码（${length} 位）：`,
  ),
  paidEarlier: both(
    'Your earlier order for this journey is already paid. This form does not change it, but begins a new purchase.',
    '您此前的该行程订单已支付。本表单不会修改该订单，而是重新购票。',
  ),
  changePassengers: both('Change passengers or seats', '修改乘车人或座位'),
  reservationKept: both(
    'Your reservation is unchanged, and its seats are still held.',
    '原订单未更改，座位仍为您保留。',
  ),
  correcting: both(
    'You are changing your reservation. The time to pay stays the same.',
    '您正在修改已提交的订单，支付期限不变。',
  ),
  correctSeatsHint: both(
    'Passengers keep their seats, unless you choose others here or set a seat preference that a free seat meets. We find a seat for an added passenger.',
    '乘车人保留原座位，除非您在此重新选座，或设置了座位偏好且有符合的空位。新增的乘车人将自动分配座位。',
  ),
  seatsOrPreference: both(
    'A seat preference cannot be combined with seats from the map. Remove the preference, or clear the seats.',
    '座位偏好不能与自选座位同时使用。请取消座位偏好，或清除选座。',
  ),
  pricedAgain: both(
    (price: string) =>
      `The fare has changed since you reserved, and a changed reservation costs the new total below. To keep the price of ${price}, go back to the payment without saving.`,
    (price) =>
      `票价在您下单后已调整，修改后的订单按下方的新总价计费。如需保留原价 ${price}，请不要保存修改，直接返回支付。`,
  ),
  backToPayment: both('Back to the payment', '返回支付'),
  reservationEnded: both(
    'Your earlier reservation has ended, and its seats are not held. Submit the form to reserve again.',
    '原订单已关闭，座位不再保留。请重新提交订单。',
  ),
  updateReservation: both('Save and continue', '保存修改'),
  cancelQuestion: both('Cancel this order?', '确定取消订单吗？'),
  cancelDetail: both(
    'Your seats go back on sale, and you can cancel only a limited number of orders a day. To correct a mistake, change the order instead.',
    '取消后座位将重新发售，且每天可取消的次数有限。如需更正信息，请直接修改订单。',
  ),
  cancelNow: both('Yes, cancel the order', '确定取消'),
  mailGoesTo: both(
    (address: string) => `We send your tickets and any changes to ${address}.`,
    (address) => `车票和通知将发送至 ${address}。`,
  ),
  noMailWarning: both(
    'We have no e-mail address for you, so we cannot notify you if this train is late or cancelled.',
    '您尚未设置邮箱，列车晚点或停运时我们无法通知您。',
  ),
  setEmail: both('Set an address', '设置邮箱'),

  // Terms
  refundTerms: both('Refund terms', '退票规定'),
  refundUntil: both(
    (when: string) => `Until ${when}`,
    (when) => `${when} 前`,
  ),
  refundUntilDeparture: both('Until departure', '发车前'),
  afterDeparture: both('After departure', '发车后'),
  noFee: both('No fee', '免退票费'),
  percentFee: both(
    (percent: number) => `${percent}% fee`,
    (percent) => `收取 ${percent}%`,
  ),
  noRefund: both('No refund', '不可退票'),
  freeAfterPaying: both(
    (within: string, until: string, perDay: number) =>
      `A refund has no fee within ${within} of paying, until ${until}, ${perDay === 1 ? 'once' : `${perDay} times`} a day.`,
    (within, until, perDay) => `支付后${within}内且在 ${until} 前退票免收退票费，每天限 ${perDay} 次。`,
  ),
  freeIfLate: both(
    (delay: string) => `There is no fee if the train is at least ${delay} late.`,
    (delay) => `列车晚点${delay}及以上，退票免收退票费。`,
  ),
  fullIfCancelled: both(
    'If the railway cancels the train, you get the whole fare back.',
    '列车停运时，票款将全额退还。',
  ),
  changeFeeIs: both(
    (percent: number) => `A change to another train or class costs ${percent}% of the fare.`,
    (percent) => `改签收取票价 ${percent}% 的改签费。`,
  ),
  cheaperChange: both(
    'In a change to a cheaper ticket, the refund fee applies to the difference, even just after paying.',
    '改签为更低票价的车票时，差额按上表收取退票费，支付后不久改签也不例外。',
  ),
  reducedFares: both('Reduced fares', '优惠票说明'),
  proveFare: both(
    'Staff may ask on the train for proof that a passenger is entitled to a reduced fare.',
    '乘车时，工作人员可能要求出示符合优惠条件的证明。',
  ),
  withPayingOnly: both('Only together with a paying passenger.', '须与付费乘车人同行。'),
  readTerms: both('Refund terms and fare conditions', '退票规定和优惠票说明'),
};
