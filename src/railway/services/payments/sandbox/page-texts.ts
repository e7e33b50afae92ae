/** The texts of the sandbox bank's payment page, in English and Chinese. */
import type { Account } from './book.js';
import { CARDS, type CardName } from './cards.js';

export interface PageTexts {
  /** The BCP 47 tag of the language. */
  readonly tag: string;
  /** The language's name for itself. */
  readonly name: string;
  readonly bank: string;
  readonly warning: string;
  readonly headings: Readonly<Record<Account['state'], string>>;
  /** Explains each state in which the page has no form. */
  readonly explanations: Readonly<Record<Exclude<Account['state'], 'open'>, string>>;
  readonly order: string;
  readonly pay: (amount: string) => string;
  readonly declined: string;
  readonly late: string;
  readonly reload: string;
  readonly giveUp: string;
  readonly back: string;
  readonly otherCards: string;
  readonly card: (name: CardName) => string;
}

const CARDS_IN_CHINESE: Readonly<Record<CardName, string>> = {
  good: '支付成功',
  declined: '被拒绝，可以换一张卡重试',
  slow: '银行处理十秒后支付成功',
  lost: '支付成功，但响应和通知都丢失',
  twice: '被重复扣款',
  late: '一小时后才到账，即使付款已关闭',
  short: '到账金额略少于应付金额',
  foreign: '以另一种货币支付相同的数额',
  unreturnable: '支付成功，但第一笔退款三天后失败',
};

export const PAGE_TEXTS = {
  en: {
    tag: 'en',
    name: 'English',
    bank: 'Test bank',
    warning: 'This is a test bank. No real money moves, and no card details are needed.',
    headings: {
      open: 'Amount to pay',
      pending: 'Payment in progress',
      paid: 'Payment received',
      closed: 'Payment closed',
    },
    explanations: {
      pending: 'The bank is processing the card. Check again in a few seconds.',
      paid: 'The railway issues the tickets as soon as it learns of the payment.',
      closed: 'The order was cancelled, or the time to pay is over.',
    },
    order: 'Order',
    pay: (amount) => `Pay ${amount}`,
    declined: 'The card was declined, and nothing was charged. Try another card.',
    late: 'The card was accepted, but its money will arrive late.',
    reload: 'Check again',
    giveUp: 'Return to the shop without paying',
    back: 'Return to the shop',
    otherCards: 'Try a test card that causes a problem',
    card: (name) => `This card ${CARDS[name].does}.`,
  },
  zh: {
    tag: 'zh-Hans',
    name: '中文',
    bank: '测试银行',
    warning: '这是测试银行，不会产生真实扣款，也无需填写银行卡信息。',
    headings: { open: '应付金额', pending: '支付处理中', paid: '支付成功', closed: '付款已关闭' },
    explanations: {
      pending: '银行正在处理，请几秒后再查看。',
      paid: '铁路方收到支付结果后会立即出票。',
      closed: '订单已取消，或已超过支付时限。',
    },
    order: '订单',
    pay: (amount) => `支付 ${amount}`,
    declined: '这张卡被拒绝，没有扣款。请换一张卡重试。',
    late: '银行已受理，但款项会延迟到账。',
    reload: '刷新状态',
    giveUp: '暂不支付，返回购票网站',
    back: '返回购票网站',
    otherCards: '用测试卡模拟支付异常',
    card: (name) => `${CARDS_IN_CHINESE[name]}。`,
  },
} as const satisfies Record<string, PageTexts>;

export type PageLanguage = keyof typeof PAGE_TEXTS;

/**
 * Chooses the language of the page. In order of preference, it is the language that the payer has selected on the page, the
 * shop's language (from the path of the return URL), or the browser's first language.
 */
export function pageLanguage(selected: string | null, returnUrl?: string, acceptLanguage = ''): PageLanguage {
  const ofShop = returnUrl === undefined ? [] : new URL(returnUrl).pathname.split('/').reverse();
  const ofBrowser = acceptLanguage.split(',').map((range) => range.trim().split(/[-;]/)[0]?.toLowerCase());
  return [selected, ...ofShop, ...ofBrowser].find((each) => each === 'en' || each === 'zh') ?? 'en';
}
