/** The withdrawals that a process knows. Its file, its data directory and the cluster add records, and nothing removes one. */
import { createHash } from 'node:crypto';
import {
  formatWithdrawals,
  inForce,
  mergeRecords,
  NO_WITHDRAWALS,
  newsIn,
  type WithdrawalRecords,
  type Withdrawals,
} from '../../edge/identity/withdrawals.js';
import type { Logger } from '../../env/env.js';

const digestOf = (text: string): string => createHash('sha256').update(text).digest('base64url');

export class WithdrawalList {
  #records: WithdrawalRecords = new Map();
  #inForce = NO_WITHDRAWALS;
  #text = '';
  #digest = digestOf('');
  /** They are called after each change. */
  readonly listeners: (() => void)[] = [];

  constructor(private readonly log: Pick<Logger, 'warn'>) {}

  get records(): WithdrawalRecords {
    return this.#records;
  }

  get inForce(): Withdrawals {
    return this.#inForce;
  }

  /** The records in the format of withdrawn.txt. */
  get text(): string {
    return this.#text;
  }

  /** Equal for lists with the same records. */
  get digest(): string {
    return this.#digest;
  }

  add(records: WithdrawalRecords): void {
    const news = newsIn(records, this.#records);
    if (news.size === 0) return;
    const holders = [...news].flatMap(([name, { isLifted }]) =>
      isLifted && this.#inForce.has(name) ? name : [],
    );
    if (holders.length > 0) this.log.warn({ holders }, 'withdrawals were lifted');
    this.#records = mergeRecords(this.#records, news);
    this.#inForce = inForce(this.#records);
    this.#text = formatWithdrawals(this.#records);
    this.#digest = digestOf(this.#text);
    for (const listener of this.listeners) listener();
  }
}
