/** Delivers the notices for buyers whose paid order the store has lost (../loss-notices.ts). Delivery is at-least-once. */

import type { StoredRecords } from '../../../client/kv/stored-records.js';
import { describe } from '../../../env/describe.js';
import type { Env } from '../../../env/env.js';
import { inParallel } from '../../../env/in-parallel.js';
import { PeriodicTask } from '../../../env/periodic-task.js';
import { NO_CONTACT } from '../../../proto/order-reports.js';
import { DAY_MS } from '../../../rules/dates.js';
import type { Contacts } from '../contacts.js';
import type { LossNotice } from '../loss-notices.js';
import type { Worker } from '../services.js';
import type { Delivery } from './delivery.js';
import { type LossMessage, messageId } from './message.js';
import { pauseMs } from './schedule.js';

const PERIOD_MS = 10_000;
const CONCURRENCY = 8;
/** How long the other processes skip a notice that one process has begun to send. */
const LEASE_MS = 120_000;
/** An undelivered notice is kept and retried for this long, because its buyer may return and set an address. */
const KEPT_MS = 30 * DAY_MS;

export class LossNotifier implements Worker {
  readonly #poller: PeriodicTask;

  constructor(
    private readonly notices: StoredRecords<LossNotice>,
    private readonly contacts: Pick<Contacts, 'get'>,
    private readonly delivery: Delivery,
    private readonly env: Pick<Env, 'clock' | 'random' | 'log'>,
  ) {
    this.#poller = new PeriodicTask(env.clock, PERIOD_MS, () =>
      this.deliverDue().catch((error: unknown) =>
        env.log.info({ error: describe(error) }, 'loss notices failed, will retry'),
      ),
    );
  }

  start(): void {
    this.#poller.start();
  }

  async stop(): Promise<void> {
    await this.#poller.drain();
  }

  async deliverDue(): Promise<void> {
    const { clock, random } = this.env;
    const isDue = ({ dueMs }: LossNotice): boolean => dueMs <= clock.wallMs();
    const due = [...(await this.notices.all())].filter(([, notice]) => isDue(notice));
    await inParallel(due, CONCURRENCY, async ([payment]) => {
      const notice = await this.notices.update(payment, (each) =>
        isDue(each) ? { ...each, dueMs: clock.wallMs() + LEASE_MS } : undefined,
      );
      if (notice === undefined) return;
      const failure = await this.#send(notice).catch(describe);
      const ageMs = clock.wallMs() - notice.atMs;
      if (failure === undefined || ageMs >= KEPT_MS) return await this.notices.delete(payment);
      const dueMs = clock.wallMs() + (pauseMs(ageMs, random) ?? DAY_MS);
      await this.notices.update(payment, (each) => ({ ...each, failure, dueMs }));
    });
  }

  /**
   * One channel is enough, because a retry would repeat the notice on the channel that delivered it.
   * @returns the reasons why no channel delivered the notice, or undefined if one did
   */
  async #send({ reference, buyer, amount, currency, atMs }: LossNotice): Promise<string | undefined> {
    const id = messageId(reference, 0, buyer, atMs);
    const message: LossMessage = { id, kind: 'lost', reference, buyer, amount, currency, atMs };
    const contact = await this.contacts.get(buyer);
    const failures = await Promise.all(
      this.delivery.channelsTo(contact).map(async (channel) => {
        const tried = await this.delivery.send(channel, message, contact);
        if (tried === undefined) return `${channel.name}: too many messages are queued for this receiver`;
        return tried.failure && `${channel.name}: ${tried.failure.why}`;
      }),
    );
    return failures.includes(undefined) ? undefined : failures.join('; ') || NO_CONTACT;
  }
}
