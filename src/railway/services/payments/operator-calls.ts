/** The calls with which operators reconcile payments, and list and close the differences that remain. */

import type { ArchivedShare, ListedOrder } from '../../../client/index.js';
import type { StoredRecords } from '../../../client/kv/stored-records.js';
import { describe } from '../../../env/describe.js';
import type { Clock } from '../../../env/env.js';
import { RailkvError } from '../../../proto/errors.js';
import { pb } from '../../../proto/index.js';
import { NOTE_LENGTH_MAX } from '../../../proto/order-reports.js';
import type { Caller } from '../../../proto/principal.js';
import { DAY_MS } from '../../../rules/dates.js';
import { tagOf } from '../../../rules/orders/order-tag.js';
import type { LossNotice } from '../loss-notices.js';
import type { Difference } from './comparison.js';
import type { DifferenceBook } from './difference-book.js';
import { CHARGEBACK } from './differences.js';
import type { LostPeriod } from './lost-period.js';
import type { MoneyWatch } from './money-watch.js';
import { type AllOrders, differenceOf, findOrphans, repairOrphans } from './orphans.js';
import type { Payments } from './payments.js';
import type { Reconciliation } from './reconciliation.js';
import type { Recoveries } from './recoveries.js';
import type { Takeover } from './takeover.js';

/** How far back a recovered group is assumed to have lost sales. A primary is kept for at least this long. */
const RECOVERY_LOSS_MS = 30 * DAY_MS;
/** The beginning of the key of an orphan's difference. */
const ORPHAN = 'orphan:';
const LISTED = 100;
const LISTED_MAX = 1_000;

export interface AfterRestore {
  /** Lets the nodes accept purchases. @returns false if they already did */
  liftSalesStop(reason: string): Promise<boolean>;
  /** The erasures of buyers that the restore has undone. */
  readonly erasures: { start(): void; stop(): void; repeatDue(): Promise<boolean> };
}

export interface OperatorParts {
  readonly afterRestore: AfterRestore | undefined;
  readonly payments: Payments;
  readonly allOrders: AllOrders | undefined;
  readonly reconciliations: readonly Reconciliation[];
  readonly recoveries: Recoveries | undefined;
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

function byPayment(shares: readonly pb.ArchivedShare[]): Map<string, ArchivedShare[]> {
  return Map.groupBy(
    shares.map((each) => new pb.ArchivedShare(each)),
    ({ payment }) => payment,
  );
}

export class OperatorCalls {
  constructor(private readonly parts: OperatorParts) {}

  async *reconcile(request: pb.ReconcileRequest): AsyncGenerator<pb.ReconcileProgress.$Properties> {
    const { payments, reconciliations, recoveries, takeover, watch } = this.parts;
    const { onlyLook, formerGone, archiveChecked, archivedRuns } = request;
    const unreconciled = await takeover.unreconciled();
    // Only the takeovers that precede the pass are reconciled by it.
    const recovered = await recoveries?.survey();
    const isRecovered = recovered !== undefined && (await recoveries?.needsSearch(recovered)) === true;
    const lostPeriod = await takeover.lostPeriod(recovered?.losses);
    const options = {
      sinceMs: Math.max(0, Math.min(request.sinceMs, await this.#unsettledSinceMs(lostPeriod))),
      recovered: recovered?.losses,
      repairScope: onlyLook ? 'nothing' : 'all',
      archivedRuns: archiveChecked ? new Set(archivedRuns) : undefined,
      archivedShares: byPayment(request.archivedShares),
    } as const;
    let compared = 0;
    let isComplete = !onlyLook;
    let needsArchive = false;
    try {
      if (!onlyLook) await takeover.confirmGone(payments.providers, formerGone);
      if (!onlyLook && !archiveChecked && unreconciled) takeover.checkNothingArchived(unreconciled);
      // Orphans come first, because the refund of a lost transfer would otherwise be taken for a refund of the old tickets.
      const first = await repairOrphans(
        payments,
        await this.#orphans(unreconciled && lostPeriod, isRecovered),
        onlyLook === true,
      );
      if (first.differences.length > 0) yield { compared, differences: [...first.differences], done: false };
      for (const reconciliation of reconciliations)
        for await (const { payments: count, unread, differences } of reconciliation.run(options)) {
          compared += count;
          isComplete &&= unread === 0;
          needsArchive ||= differences.some(({ mayBeArchived }) => mayBeArchived);
          yield { compared, differences: differences.map((each) => ({ ...each })), done: false };
        }
      if (!onlyLook) {
        const { differences, undecided } = await repairOrphans(payments, first.undecided, false);
        isComplete &&= undecided.length === 0;
        const all = [...differences, ...(await this.#storeOrphans(undecided))];
        if (all.length > 0) yield { compared, differences: all, done: false };
      }
    } catch (cause) {
      if (cause instanceof RailkvError) throw cause;
      const message = `the provider's payments could not be listed: ${describe(cause)}: check the credentials and their permissions`;
      throw new RailkvError('INVALID_REQUEST', message, { cause });
    }
    const recoveryReconciled =
      isComplete &&
      isRecovered &&
      (await recoveries?.noteCompared(recovered, needsArchive, request.singleCopy)) === true;
    // Every complete pass lifts the stop, because release 0.8 could record a restore as reconciled and leave it.
    if (lostPeriod?.restore && isComplete)
      await this.parts.afterRestore?.liftSalesStop('the payments are reconciled');
    if (unreconciled && isComplete) {
      await takeover.noteReconciled();
      await this.parts.afterRestore?.erasures.repeatDue();
    }
    await watch.refresh();
    const restore = unreconciled && { restoredFrom: unreconciled.from, restoreReconciled: isComplete };
    const recoveredGroups = recovered?.losses.map(({ group }) => group) ?? [];
    yield {
      compared,
      differences: [],
      done: true,
      ...restore,
      ...(recoveredGroups.length > 0 && { recoveredGroups, recoveryReconciled }),
      ...(lostPeriod && { lostSinceMs: Math.max(1, lostPeriod.sinceMs) }),
    };
  }

  /** Replaces the stored differences of orphans. @returns those that no operator has closed */
  async #storeOrphans(undecided: readonly ListedOrder[]): Promise<Difference[]> {
    const { book, clock } = this.parts;
    const found = new Map(
      undecided.map((each) => [ORPHAN + tagOf(`${each.buyer} ${each.reference}`), differenceOf(each)]),
    );
    for (const key of (await book.open.all()).keys())
      if (key.startsWith(ORPHAN) && !found.has(key)) await book.open.delete(key);
    for (const [key, { reference, buyer, what }] of found)
      if (!(await book.raise(key, { reference, buyer, what, sinceMs: clock.wallMs() }))) found.delete(key);
    return [...found.values()];
  }

  async #orphans(restored: LostPeriod | undefined, isRecovered: boolean): Promise<readonly ListedOrder[]> {
    const { payments, allOrders, clock } = this.parts;
    const sinceMs = Math.min(
      restored?.isExact === false ? restored.restoreSinceMs : Infinity,
      isRecovered ? clock.wallMs() - RECOVERY_LOSS_MS : Infinity,
    );
    return allOrders && sinceMs < Infinity ? await findOrphans(payments.store, allOrders, sinceMs) : [];
  }

  /**
   * After a restore, a pass reaches back to the snapshot until one has completed, because that lets the sale resume. It also does so
   * while a difference that such a pass found is open, because the operator may repeat the command with the archive. After a
   * recovery, it reaches back for as long as a group has a possible loss.
   */
  async #unsettledSinceMs(lostPeriod: LostPeriod | undefined): Promise<number> {
    const { book } = this.parts;
    if (lostPeriod?.restore === undefined) return lostPeriod?.sinceMs ?? Number.POSITIVE_INFINITY;
    const { reconciledMs } = lostPeriod.restore;
    const isUnsettled =
      reconciledMs === undefined ||
      [...(await book.open.all()).values()].some(({ sinceMs }) => sinceMs <= reconciledMs);
    return isUnsettled ? lostPeriod.sinceMs : lostPeriod.recoverySinceMs;
  }

  async listDifferences({ limit }: pb.ListDifferencesRequest): Promise<pb.ListDifferencesResponse> {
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
  async closeDifference(caller: Caller, request: pb.CloseDifferenceRequest): Promise<void> {
    const { book, watch, clock } = this.parts;
    const note = checkNote(request.note, 'note');
    const payment = request.payment;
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

  async resumeSales({ reason, singleCopy }: pb.ResumeSalesRequest): Promise<pb.ResumeSalesResponse> {
    const note = checkNote(reason, 'reason');
    const wasStopped = (await this.parts.afterRestore?.liftSalesStop(note)) === true;
    const isRestored = (await this.parts.takeover.resumeSales()) || wasStopped;
    await this.parts.watch.refresh();
    return { unreconciled: (await this.parts.recoveries?.resumeSales(singleCopy)) === true || isRestored };
  }
}
