/**
 * One row for each command of the store: who may send it, how a retry is treated, and which run or
 * key it addresses. Routing, admission, authorisation and auditing read only this table. The validation and the handler of each
 * command are in store/tickets/commands/command-table.ts. A member of `Command.body` that lacks either row does not compile.
 */

import type { pb } from './index.js';
import { isServiceKey, JOB_KEYS } from './keys.js';
import { txnKeys } from './kv-txn.js';
import {
  CLERKS,
  COUNTER_SELLERS,
  KEY_WRITERS,
  OPERATORS,
  PUBLISHERS,
  type Roles,
  SALES,
  SENDERS,
  SERVICES,
  STAFF,
} from './roles.js';
import type { Work } from './services.js';

type Command = pb.Command.$Properties;
type Maybe<T> = T | null | undefined;

export type CommandKind = Exclude<keyof Command, 'requestId' | 'notAfterMs' | 'body' | '$unknowns'>;

/** The message of each kind of command. */
type Bodies = { readonly [Kind in CommandKind]: NonNullable<Command[Kind]> };

/** The decoded message of each kind of command. */
export type DecodedBodies = { readonly [Kind in CommandKind]: NonNullable<pb.Command[Kind]> };

interface CommandRules {
  readonly roles: Roles;
  /** The action as a verb phrase, which completes the error message "a ROLE may not ...". */
  readonly does: string;
  /** `settle` if the command frees resources or resolves an unknown outcome, because admission control never rejects those. */
  readonly work: Extract<Work, 'sale' | 'settle'>;
  /**
   * What makes a retry safe.
   * - `recorded`: only the stored answer under its request id prevents a second effect.
   * - `idempotent`: a second execution has no further effect, even if the stored answer is gone.
   * - `harmless`: it may also run after its request id may have been forgotten.
   * - `withoutId`: it has no request id and never expires, because the order records whether it was applied.
   */
  readonly retry: 'recorded' | 'idempotent' | 'harmless' | 'withoutId';
  /** Whether each use is recorded in the audit log, with its result. A command that is sent on a buyer's behalf is always recorded. */
  readonly audited: boolean;
  /** Set for order commands, which a seller may send on behalf of a buyer. */
  readonly forOthers?: true;
}

interface Subject<Body> {
  readonly run?: (body: Body) => Maybe<pb.RunKey.$Properties>;
  /** The id of the order or request that the command concerns, for the audit log. */
  readonly id?: (body: Body) => Maybe<string>;
  /** Set if `id` names an order of the caller. */
  readonly isOnOrder?: true;
  /** The plain key by which the command is routed, and under which its request id is recorded. A run takes precedence. */
  readonly key?: (body: Body) => Maybe<string>;
  /** Every plain key that the command reads or writes, if there can be several. Each of them is authorised. */
  readonly keys?: (body: Body) => readonly string[];
}

interface Growth<Body> {
  /**
   * Whether the command stores new data, so that a group without disk space refuses it. Commands that complete, undo or administer
   * what is already stored have no such rule, although they take a little space too.
   */
  readonly addsData?: (body: Body) => boolean;
}

export type CommandRow<Body> = CommandRules &
  Growth<Body> &
  Subject<Body> &
  (Required<Pick<Subject<Body>, 'run'>> | Required<Pick<Subject<Body>, 'key'>>);

const ofRun = ({ run }: { readonly run?: pb.RunKey.$Properties | null }) => run;

const ON_ORDER = {
  isOnOrder: true,
  audited: false,
  forOthers: true,
  work: 'settle',
  run: ({ order }: pb.Confirm.$Properties) => order?.run,
  id: ({ order }: pb.Confirm.$Properties) => order?.orderId,
} as const;

const BY_BUYER = { ...ON_ORDER, roles: SALES, retry: 'idempotent' } as const;
const BY_SERVICE = { ...ON_ORDER, roles: SERVICES, retry: 'withoutId' } as const;
const ON_RUN = { audited: true, work: 'sale', retry: 'recorded', run: ofRun } as const;
const BY_RAILWAY = { ...ON_RUN, roles: PUBLISHERS } as const;

const WRITES_KEY = {
  roles: KEY_WRITERS,
  does: 'write plain keys',
  audited: false,
  work: 'sale',
  retry: 'recorded',
  key: ({ key }: { readonly key?: string | null }) => key,
} as const;

/** The keys of the services and jobs are exempt, because payments, refunds, archiving and backups write them. */
const setsValue = ({ key }: { readonly key?: string | null }): boolean =>
  !isServiceKey(key ?? '') && !key?.startsWith(JOB_KEYS.from);

/** A waiter renews its place by acquiring the lock again, so an acquire counts as new data only if its value is larger than this. */
const LOCK_VALUE_BYTES = 1_024;

const operationAddsData = (operation: pb.KvOperation.$Properties): boolean =>
  Boolean(operation.put ?? operation.add ?? (operation.acquire?.value?.length ?? 0) > LOCK_VALUE_BYTES) &&
  setsValue(operation);

/** The frequent commands come first, because `kindOf` tries the rows in this order. */
export const COMMANDS: { readonly [Kind in CommandKind]: CommandRow<Bodies[Kind]> } = {
  purchase: {
    roles: SALES,
    does: 'buy',
    audited: false,
    work: 'sale',
    retry: 'recorded',
    forOthers: true,
    run: ofRun,
    addsData: () => true,
  },
  kvPut: { ...WRITES_KEY, addsData: setsValue },
  kvCompareAndSet: { ...WRITES_KEY, addsData: (swap) => !swap.remove && setsValue(swap) },
  told: { ...BY_SERVICE, does: 'record notifications' },
  paid: { ...BY_SERVICE, does: 'record payments' },
  openPayment: { ...BY_SERVICE, does: 'open payments' },
  confirm: { ...BY_BUYER, does: 'confirm holds' },
  kvTxn: {
    ...WRITES_KEY,
    key: (txn) => txnKeys(txn)[0],
    keys: txnKeys,
    addsData: ({ success, failure }) => [...(success ?? []), ...(failure ?? [])].some(operationAddsData),
  },
  kvDecrement: WRITES_KEY,
  kvDelete: WRITES_KEY,
  kvDeletePage: { ...WRITES_KEY, key: ({ keys }) => keys?.[0], keys: ({ keys }) => keys ?? [] },
  cancel: { ...BY_BUYER, does: 'cancel holds' },
  refund: { ...BY_BUYER, does: 'refund tickets' },
  extendHold: {
    ...ON_ORDER,
    roles: COUNTER_SELLERS,
    does: 'extend holds',
    retry: 'recorded',
  },
  unpaid: { ...BY_SERVICE, does: 'close payments' },
  moneyBack: { ...BY_SERVICE, does: 'record refund results' },
  transfer: { ...BY_SERVICE, does: 'transfer tickets' },
  review: { ...BY_SERVICE, does: 'store waivers' },
  linked: { ...BY_SERVICE, does: 'settle links' },
  getOutcome: {
    roles: SENDERS,
    does: 'settle request ids',
    audited: false,
    work: 'settle',
    retry: 'harmless',
    forOthers: true,
    run: ofRun,
    id: ({ askedRequestId }) => askedRequestId,
    key: ({ key }) => key,
  },
  publish: {
    ...BY_RAILWAY,
    does: 'publish trains',
    retry: 'harmless',
    addsData: () => true,
  },
  setSale: { ...BY_RAILWAY, does: 'open and close sales' },
  amend: { ...BY_RAILWAY, does: 'amend and cancel trains', retry: 'idempotent' },
  setRunning: { ...BY_RAILWAY, does: 'report delays' },
  setBlock: { ...BY_RAILWAY, does: 'block and release seats' },
  suspend: { ...BY_RAILWAY, does: 'suspend and resume trains' },
  reportSource: { ...BY_RAILWAY, does: 'import timetables' },
  skipStops: { ...BY_RAILWAY, does: 'report skipped stops' },
  resolveSource: { ...BY_RAILWAY, does: 'decide between a run and its timetable' },
  checked: {
    ...ON_RUN,
    roles: STAFF,
    does: 'check tickets',
    id: ({ orderId }) => orderId,
  },
  undoCheck: {
    ...ON_RUN,
    roles: CLERKS,
    does: 'undo ticket checks',
    id: ({ orderId }) => orderId,
  },
  seal: { ...ON_RUN, roles: OPERATORS, does: 'seal runs' },
  retire: { ...ON_RUN, roles: OPERATORS, does: 'retire runs' },
};

export const COMMAND_KINDS = Object.keys(COMMANDS) as readonly CommandKind[];

/** @returns undefined if the command has no body that this version knows */
export function kindOf(command: Command): CommandKind | undefined {
  // The commands of a paid order are tested by name, because a lookup with a variable key costs ten times as much.
  if (command.purchase) return 'purchase';
  if (command.kvPut) return 'kvPut';
  if (command.kvCompareAndSet) return 'kvCompareAndSet';
  if (command.told) return 'told';
  if (command.paid) return 'paid';
  if (command.openPayment) return 'openPayment';
  for (const kind of COMMAND_KINDS) if (command[kind]) return kind;
  return undefined;
}

/** @param kind the result of `kindOf(command)` */
export const bodyOf = <Kind extends CommandKind>(command: pb.Command, kind: Kind): DecodedBodies[Kind] =>
  command[kind] as DecodedBodies[Kind];

/** Makes a function that reads one part of the subject of any command. */
function subjectPart<Part>(
  read: <Kind extends CommandKind>(
    row: Subject<Bodies[Kind]> & Growth<Bodies[Kind]>,
    body: Bodies[Kind],
  ) => Maybe<Part>,
): (command: Command) => Part | undefined {
  const readKind = <Kind extends CommandKind>(command: Command, kind: Kind): Maybe<Part> =>
    read<Kind>(COMMANDS[kind], command[kind] as Bodies[Kind]);
  return (command) => {
    const kind = kindOf(command);
    return kind === undefined ? undefined : (readKind(command, kind) ?? undefined);
  };
}

const runOfAny = subjectPart((row, body) => row.run?.(body));

/** The run that a command addresses, or undefined for a command on a plain key. */
export function commandRun(command: pb.Command): pb.RunKey | undefined;
export function commandRun(command: Command): pb.RunKey | undefined;
export function commandRun(command: Command): pb.RunKey.$Properties | undefined {
  return command.purchase ? (command.purchase.run ?? undefined) : runOfAny(command);
}

/** The plain key by which a command is routed, if it is about one. */
export const commandPlainKey = subjectPart((row, body) => row.key?.(body));

/** All plain keys of a command that can name several. For other commands it is undefined. */
export const commandKeyList = subjectPart((row, body) => row.keys?.(body));

/** True if a group without disk space refuses the command. */
export const addsData = subjectPart((row, body) => row.addsData?.(body));

/** The id of the order or request that a command concerns, if it names one. */
export const commandSubjectId = subjectPart((row, body) => row.id?.(body));

/** The id of the order that a buyer's or a service's command changes. For other commands it is undefined. */
export const commandOrderId = subjectPart((row, body) => (row.isOnOrder ? row.id?.(body) : undefined));
