/** The calls with which operators reconcile payments, and list and close the differences that remain. */

import type { StoredRecords } from '../../client/kv/stored-records.js';
import { describe } from '../../env/describe.js';
import type { Clock } from '../../env/env.js';
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { NOTE_LENGTH_MAX } from '../../proto/order-reports.js';
import type { Caller } from '../../proto/principal.js';
import type { LossNotice } from '../loss-notices.js';
import type { DifferenceBook } from './difference-book.js';
import { CHARGEBACK } from './differences.js';
import type { MoneyWatch } from './money-watch.js';
import type { PaymentProvider } from './provider.js';
import type { Reconciliation } from './reconciliation.js';
import type { Takeover } from './takeover.js';

const LISTED = 100;
const LISTED_MAX = 1_000;

export interface OperatorParts {
  readonly providers: readonly PaymentProvider[];
  readonly reconciliations: readonly Reconciliation[];
  readonly takeover: Takeover;
  readonly book: DifferenceBook;
  readonly notices: StoredRecords<LossNotice>;
  readonly watch: MoneyWatch;
  readonly clock: Clock;
}

/** @throws RailkvError INVALID_REQUEST if the text is empty or too long for the audit record */
export function checkNote(text: string | null | undefined, field: string): string {
  if (text?.trim() && text.length <= NOTE_LENGTH_MAX) return text;
  throw new RailkvError(
    'INVALID_REQUEST',
    `nothing was changed: give a ${field} of 1 to ${NOTE_LENGTH_MAX} characters for the audit record`,
    { metadata: { field } },
  );
}

export class OperatorCalls {
  constructor(private readonly parts: OperatorParts) {}

  async *reconcile(
    request: pb.ReconcileRequest.$Properties,
  ): AsyncGenerator<pb.ReconcileProgress.$Properties> {
    const { providers, reconciliations, takeover, watch } = this.parts;
    const { onlyLook, formerGone, archiveChecked, archivedRuns } = request;
    const unreconciled = await takeover.unreconciled();
    const options = {
      sinceMs: Math.max(0, Math.min(request.sinceMs ?? 0, await this.#unsettledSinceMs())),
      repairScope: onlyLook ? 'nothing' : 'all',
      archivedRuns: archiveChecked ? new Set(archivedRuns) : undefined,
    } as const;
    let compared = 0;
    let isComplete = !onlyLook;
    try {
      if (!onlyLook) await takeover.confirmGone(providers, formerGone ?? '');
      for (const reconciliation of reconciliations)
        for await (const { payments, unread, differences } of reconciliation.run(options)) {
          compared += payments;
          isComplete &&= unread === 0;
          yield { compared, differences: differences.map((each) => ({ ...each })), done: false };
        }
    } catch (cause) {
      if (cause instanceof RailkvError) throw cause;
      const message = `the provider's payments could not be listed: ${describe(cause)}: check the credentials and their permissions`;
      throw new RailkvError('INVALID_REQUEST', message, { cause });
    }
    if (unreconciled && isComplete) await takeover.noteReconciled();
    await watch.refresh();
    const restore = unreconciled && { restoredFrom: unreconciled.from, restoreReconciled: isComplete };
    yield { compared, differences: [], done: true, ...restore };
  }

  /**
   * After a restore, a pass reaches back to the snapshot until one has completed, because that lets the sale resume. It also does so
   * while a difference that such a pass found is open, because the operator may repeat the command with the archive.
   */
  async #unsettledSinceMs(): Promise<number> {
    const { takeover, book } = this.parts;
    const lostPeriod = await takeover.lostPeriod();
    if (lostPeriod === undefined) return Number.POSITIVE_INFINITY;
    const { reconciledMs } = lostPeriod.restore;
    const isUnsettled =
      reconciledMs === undefined ||
      [...(await book.open.all()).values()].some(({ sinceMs }) => sinceMs <= reconciledMs);
    return isUnsettled ? lostPeriod.sinceMs : Number.POSITIVE_INFINITY;
  }

  async listDifferences({
    limit,
  }: pb.ListDifferencesRequest.$Properties): Promise<pb.ListDifferencesResponse.$Properties> {
    const most = limit || LISTED;
    if (most > LISTED_MAX)
      throw new RailkvError(
        'INVALID_REQUEST',
        `a page of ${most} differences is too large: ask for at most ${LISTED_MAX}`,
      );
    const [open, notices] = await Promise.all([
      this.parts.book.open.all(most + 1),
      this.parts.notices.all(most + 1),
    ]);
    return {
      differences: [...open].slice(0, most).map(([payment, { reference, buyer, what, sinceMs }]) => ({
        payment,
        reference,
        buyer,
        what: what.join('; '),
        sinceMs,
        chargeback: what.includes(CHARGEBACK),
      })),
      unnotified: [...notices]
        .slice(0, most)
        .map(([payment, { dueMs: _dueMs, failure = '', ...notice }]) => ({ payment, failure, ...notice })),
      more: Math.max(open.size, notices.size) > most,
    };
  }

  /** A repeat with the same note changes nothing. */
  async closeDifference(caller: Caller, request: pb.CloseDifferenceRequest.$Properties): Promise<void> {
    const { book, watch, clock } = this.parts;
    const note = checkNote(request.note, 'note');
    const payment = request.payment ?? '';
    const open = await book.open.get(payment);
    if (open !== undefined)
      await book.close(payment, { what: open.what, note, by: caller.id, atMs: clock.wallMs() });
    else if ((await book.closed.get(payment))?.note !== note)
      throw new RailkvError(
        'INVALID_REQUEST',
        `payment ${payment} has no open difference: list them with railkv payments differences`,
      );
    await watch.refresh();
  }

  async resumeSales({
    reason,
  }: pb.ResumeSalesRequest.$Properties): Promise<pb.ResumeSalesResponse.$Properties> {
    checkNote(reason, 'reason');
    const unreconciled = await this.parts.takeover.resumeSales();
    await this.parts.watch.refresh();
    return { unreconciled };
  }
}
