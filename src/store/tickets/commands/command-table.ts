/**
 * The validation and the handler of each command, and the fields that later cluster levels added to it. proto/commands.ts has the
 * other half of each row: its roles, level and subject.
 */

import { fail } from '../../../env/invariant.js';
import type { Bodies, CommandKind } from '../../../proto/commands.js';
import type { pb } from '../../../proto/index.js';
import { swapExpiryProblem, txnProblem, usesLockQueue } from '../../../proto/kv-txn.js';
import { LEVEL_OF } from '../../../proto/versions.js';
import { usesLinks } from '../../../rules/orders/order-links.js';
import { hasChoices } from '../../../rules/orders/passenger-choices.js';
import { SHORT_RUN } from '../../../rules/trains/run-limits.js';
import type { KeyStore } from '../keys/key-store.js';
import type { Result } from '../refusals.js';
import { applyRetire, applySeal } from '../runs/retirement.js';
import type { Run } from '../runs/run.js';
import type { TicketState } from '../ticket-state.js';
import type { Applying, ApplyingCommand, Home } from './applying.js';
import { setBlock, setBlockProblem } from './block-commands.js';
import { checkedProblem, undoCheckProblem } from './check-rules.js';
import { extendHold } from './extend-hold.js';
import {
  countProblem,
  keyProblem,
  orderProblem,
  type Problem,
  runProblem,
  valueProblem,
} from './field-rules.js';
import { noteMoneyBack, noteOpen, notePaid, noteTold, noteUnpaid, onOrder } from './ledger-commands.js';
import { moneyBackProblem, paidProblem, paymentProblem, toldProblem } from './ledger-rules.js';
import { amendProblem, runningProblem, saleProblem, suspendProblem } from './life-cycle-rules.js';
import { noteLinked, noteTransfer } from './links/link-commands.js';
import { linkedProblem, reviewProblem, transferProblem } from './links/link-rules.js';
import { noteReview } from './links/review.js';
import { amend, publish, setSale } from './operator-commands.js';
import { endHold, refund } from './order-commands.js';
import {
  confirmProblem,
  extensionProblem,
  outcomeProblem,
  purchaseProblem,
  refundProblem,
} from './order-rules.js';
import { getOutcome } from './outcomes.js';
import { kvCompareAndSet, kvDecrement, kvDelete, kvPut } from './plain-commands.js';
import {
  dropStopRules,
  hasStopRules,
  isLongRun,
  LABELLED_STOPS,
  planProblem,
  RUN_SOURCE,
  TRAIN_NAMES,
} from './plan-rules.js';
import { purchase } from './purchase.js';
import { setRunning } from './set-running.js';
import { suspend } from './suspend.js';
import { checked, undoCheck } from './ticket-checks.js';
import { kvTxn } from './transaction.js';

/** A feature of a command that is newer than the command itself. command-levels.ts enforces its level. */
export interface LaterFeature<Body> {
  readonly level: number;
  /** Describes the use of the feature, for the error that names the level. If it is absent, a leader does not reject the use. */
  readonly what?: string;
  readonly isIn: (body: Body) => boolean;
  /** Removes the fields that older versions ignore. If it is absent, older versions consider such a command invalid. */
  readonly drop?: (body: Body) => void;
}

/** The ways to apply a command. A row has exactly one of them. */
interface Handlers<Body> {
  /** Executes a command whose answer is recorded under its request id. */
  readonly apply: (at: ApplyingCommand, home: Home, body: Body) => Result;
  /** Executes a command that has no request id. */
  readonly report: (at: Applying, caller: string, run: Run, body: Body) => Result;
  /** Executes a step of archiving a run. It records no answer, because a sealed run must not change. */
  readonly archive: (state: TicketState, run: Run) => Result;
}

type OneOf<All> = { [Name in keyof All]: Pick<All, Name> }[keyof All];

type Row<Body> = {
  /** Checks only sizes and formats. Its result must never change, because every replica repeats it when it applies the command. */
  readonly problem: (body: Body) => Problem | undefined;
  /** The newest feature comes first, so that an error names the level that suffices. */
  readonly later?: readonly LaterFeature<Body>[];
} & Partial<Handlers<Body>> &
  OneOf<Handlers<Body>>;

const onRun =
  <Body>(apply: (at: ApplyingCommand, run: Run, body: Body) => Result): Handlers<Body>['apply'] =>
  (at, home, body) =>
    apply(at, home.kind === 'run' ? home.run : fail('a command on a run names none'), body);

const onKeys =
  <Body>(apply: (at: ApplyingCommand, keys: KeyStore, body: Body) => Result): Handlers<Body>['apply'] =>
  (at, home, body) =>
    apply(at, home.kind === 'plain' ? home.keys : fail('a command on a plain key names a run'), body);

const PRICES = { level: LEVEL_OF.ledger, what: 'the command involves payments or notifications' };

const LONG_RUNS = {
  level: LEVEL_OF.longRuns,
  what: `the run has over ${SHORT_RUN.stopsMax} stops, or takes over 7 days`,
};

const SALE_TIMES: LaterFeature<Pick<pb.SetSale.$Properties, 'sale'>> = {
  level: LEVEL_OF.lifeCycle,
  what: 'the command has sale times',
  isIn: ({ sale }) => !!sale,
  drop: (body) => void delete body.sale,
};

const EXTERNAL: LaterFeature<Pick<pb.Confirm.$Properties, 'external'>> = {
  level: LEVEL_OF.ownPayments,
  what: 'the order has an external reference and amount',
  isIn: ({ external }) => !!external,
  drop: (body) => void delete body.external,
};

/** Marks the answer to a command whose order belongs to another caller. */
const onTicket = <Body>(
  apply: (at: ApplyingCommand, run: Run, body: Body) => Result,
): Handlers<Body>['apply'] =>
  onRun((at, run, body) => ({ ...apply(at, run, body), ...(at.state.keepsBooks && { isCheck: true }) }));

export const HANDLERS: { readonly [Kind in CommandKind]: Row<Bodies[Kind]> } = {
  purchase: {
    problem: purchaseProblem,
    apply: onRun(purchase),
    later: [
      EXTERNAL,
      {
        level: LEVEL_OF.holdCorrections,
        what: 'the purchase corrects a hold',
        isIn: ({ corrects }) => !!corrects,
        drop: (body) => void Object.assign(body, { corrects: '' }),
      },
      {
        level: LEVEL_OF.disruptions,
        isIn: ({ links }) => links?.some((link) => link.keepsChange) === true,
        drop({ links }) {
          for (const link of links ?? []) link.keepsChange = false;
        },
      },
      {
        level: LEVEL_OF.facts,
        isIn: ({ links }) =>
          links?.some((link) => link.transferTimes || link.booking || link.lastDepartureMs) === true,
        drop({ links }) {
          for (const link of links ?? [])
            Object.assign(link, { transferTimes: null, booking: '', lastDepartureMs: 0 });
        },
      },
      {
        level: LEVEL_OF.links,
        what: 'the order has links or waits for seats',
        isIn: usesLinks,
        drop: (body) => void Object.assign(body, { links: [], waitUntilMs: 0 }),
      },
      {
        level: LEVEL_OF.lifeCycle,
        what: 'the purchase names seats or kinds',
        isIn: hasChoices,
        drop({ passengers }) {
          for (const passenger of passengers ?? []) Object.assign(passenger, { seat: '', kind: '' });
        },
      },
      {
        level: LEVEL_OF.refundTerms,
        isIn: ({ refundTerms }) => !!refundTerms?.length,
        drop: (body) => void Object.assign(body, { refundTerms: null }),
      },
      {
        ...PRICES,
        isIn: ({ fares, currency }) => (fares?.length ?? 0) > 0 || !!currency,
        drop: (body) => void Object.assign(body, { fares: [], currency: '' }),
      },
      {
        ...LONG_RUNS,
        isIn: ({ fromStop, toStop }) => Math.max(fromStop ?? 0, toStop ?? 0) >= SHORT_RUN.stopsMax,
      },
    ],
  },
  confirm: {
    problem: confirmProblem,
    apply: onRun((at, run, confirm) => endHold(at, run, confirm, 'Confirm')),
    later: [EXTERNAL],
  },
  extendHold: { problem: extensionProblem, apply: onRun(extendHold) },
  cancel: {
    problem: ({ order }) => orderProblem(order),
    apply: onRun((at, run, cancel) => endHold(at, run, cancel, 'Cancel')),
  },
  refund: {
    problem: refundProblem,
    apply: onRun(refund),
    later: [
      { level: LEVEL_OF.facts, isIn: ({ waiver }) => !!waiver, drop: (body) => void delete body.waiver },
      {
        ...PRICES,
        isIn: ({ owed }) => typeof owed === 'number',
        drop: (body) => void Object.assign(body, { owed: null }),
      },
    ],
  },
  getOutcome: { problem: outcomeProblem, apply: getOutcome },

  openPayment: {
    problem: ({ payment, order }) => paymentProblem(payment) ?? orderProblem(order),
    report: onOrder(noteOpen),
  },
  paid: { problem: (body) => paidProblem(body) ?? orderProblem(body.order), report: onOrder(notePaid) },
  unpaid: {
    problem: ({ payment, order }) => paymentProblem(payment) ?? orderProblem(order),
    report: onOrder(noteUnpaid),
  },
  moneyBack: {
    problem: (body) => moneyBackProblem(body) ?? orderProblem(body.order),
    report: onOrder(noteMoneyBack),
    later: [
      {
        level: LEVEL_OF.corrections,
        what: 'the command closes a failed refund',
        isIn: ({ note }) => !!note,
        drop: (body) => void Object.assign(body, { note: '' }),
      },
    ],
  },
  told: { problem: (body) => toldProblem(body) ?? orderProblem(body.order), report: onOrder(noteTold) },
  transfer: { problem: transferProblem, report: onOrder(noteTransfer) },
  linked: {
    problem: linkedProblem,
    report: onOrder(noteLinked),
    later: [
      {
        level: LEVEL_OF.disruptions,
        isIn: ({ keepsChange }) => !!keepsChange,
        drop: (body) => void delete body.keepsChange,
      },
      {
        level: LEVEL_OF.facts,
        isIn: ({ prepaid, lastDepartureMs }) => !!(prepaid || lastDepartureMs),
        drop: (body) => void Object.assign(body, { prepaid: false, lastDepartureMs: 0 }),
      },
    ],
  },
  review: {
    problem: reviewProblem,
    report: onOrder(noteReview),
    later: [
      {
        level: LEVEL_OF.disruptions,
        what: 'the command refunds a change fee',
        isIn: ({ changeFees }) => !!changeFees?.length,
        drop: (body) => void Object.assign(body, { changeFees: [] }),
      },
    ],
  },

  publish: {
    problem: (plan) =>
      runProblem('run', plan.run) ?? planProblem(plan) ?? saleProblem(plan.sale, plan.stops?.length),
    apply: onRun(publish),
    later: [
      RUN_SOURCE,
      TRAIN_NAMES,
      LABELLED_STOPS,
      SALE_TIMES,
      { ...LONG_RUNS, isIn: isLongRun },
      {
        level: LEVEL_OF.stopRules,
        what: 'the run has boarding or alighting rules, or local times, for its stops',
        isIn: hasStopRules,
        drop: dropStopRules,
      },
    ],
  },
  setSale: {
    problem: ({ run, sale }) => runProblem('run', run) ?? saleProblem(sale),
    apply: onRun(setSale),
    later: [SALE_TIMES],
  },
  amend: {
    problem: amendProblem,
    apply: onRun(amend),
    later: [
      TRAIN_NAMES,
      {
        level: LEVEL_OF.facts,
        what: 'the amendment releases blocks',
        isIn: ({ releaseBlocks }) => !!releaseBlocks?.length,
        drop: (body) => void Object.assign(body, { releaseBlocks: [] }),
      },
      LABELLED_STOPS,
      {
        level: LEVEL_OF.corrections,
        what: 'the command backdates an amendment',
        isIn: ({ backdatedVersion }) => !!backdatedVersion,
        drop: (body) => void delete body.backdatedVersion,
      },
    ],
  },
  setRunning: { problem: runningProblem, apply: onRun(setRunning) },
  setBlock: { problem: setBlockProblem, apply: onRun(setBlock) },
  suspend: { problem: suspendProblem, apply: onRun(suspend) },
  checked: { problem: checkedProblem, apply: onTicket(checked) },
  undoCheck: { problem: undoCheckProblem, apply: onTicket(undoCheck) },
  seal: { problem: ({ run }) => runProblem('run', run), archive: applySeal },
  retire: { problem: ({ run }) => runProblem('run', run), archive: applyRetire },

  kvPut: {
    problem: ({ key, value }) => keyProblem(key) ?? valueProblem('value', value),
    apply: onKeys(kvPut),
  },
  kvDelete: { problem: ({ key }) => keyProblem(key), apply: onKeys(kvDelete) },
  kvCompareAndSet: {
    problem: (body) =>
      body.expectAbsent && (body.expected?.length ?? 0) > 0
        ? { field: 'expected', message: 'must be empty when the key is expected to be absent' }
        : (keyProblem(body.key) ??
          valueProblem('value', body.value) ??
          valueProblem('expected', body.expected) ??
          swapExpiryProblem(body)),
    apply: onKeys(kvCompareAndSet),
    later: [
      {
        level: LEVEL_OF.lifeCycle,
        what: 'the command deletes a key conditionally',
        isIn: ({ remove }) => remove === true,
        drop: (body) => void delete body.remove,
      },
      {
        level: LEVEL_OF.swapExpiry,
        what: 'the compare-and-set keeps or sets a TTL',
        isIn: ({ ttlMs, keepTtl }) => Boolean(ttlMs || keepTtl),
        drop: (body) => {
          delete body.ttlMs;
          delete body.keepTtl;
        },
      },
    ],
  },
  kvTxn: {
    problem: txnProblem,
    apply: onKeys(kvTxn),
    later: [
      { level: LEVEL_OF.lockQueues, what: 'the transaction uses the queue of a lock', isIn: usesLockQueue },
    ],
  },
  kvDecrement: {
    problem: ({ key, by, floor }) =>
      keyProblem(key) ??
      countProblem('by', by, 0, Number.MAX_SAFE_INTEGER) ??
      countProblem('floor', floor, -Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
    apply: onKeys(kvDecrement),
  },
};
