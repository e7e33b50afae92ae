/** Lets a paid order wait for the notification of its buyer. */

/** An order fails if its notification arrives later than this after the payment. */
const NOTIFICATION_MS_MAX = 10_000;

export class Notifications {
  readonly #awaited = new Map<string, () => void>();

  arrived(buyer: string): void {
    this.#awaited.get(buyer)?.();
  }

  /** Runs `pay`, and resolves once the buyer's notification has arrived, which may be before `pay` resolves. */
  async notifiedOf(buyer: string, pay: () => Promise<unknown>): Promise<void> {
    const arrived = new Promise<void>((resolve) => this.#awaited.set(buyer, resolve));
    let timer: NodeJS.Timeout | undefined;
    try {
      await pay();
      await new Promise((resolve, reject) => {
        timer = setTimeout(() => reject(new Error('NOTIFICATION_LATE')), NOTIFICATION_MS_MAX);
        void arrived.then(resolve);
      });
    } finally {
      clearTimeout(timer);
      this.#awaited.delete(buyer);
    }
  }
}
