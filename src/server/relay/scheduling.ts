/**
 * Puts the `WorkScheduler` in front of the node's API. The class of a call follows from its method and its request alone, so it needs
 * neither TLS nor a new client, and only the services and operators can claim a higher class, for the reads of a settlement.
 */
import { bodyField, KIND_OF_FIELD } from '../../edge/admission/command-kind.js';
import { isSettlingRead } from '../../edge/admission/settling-reserve.js';
import { isQueued, type WorkScheduler } from '../../edge/admission/work-scheduler.js';
import { COMMANDS, type CommandKind } from '../../proto/commands.js';
import { pb } from '../../proto/index.js';
import { type Rpc, SALES_CALLS, TICKETS } from '../../proto/services.js';
import type { ServedCall } from './relayed-calls.js';

/** The fields of the various requests that affect their scheduling. */
interface Request {
  readonly command?: Uint8Array | null;
  readonly cursors?: readonly pb.AvailabilityCursor[];
  readonly read?: pb.ReadOptions | null;
  readonly level?: pb.ReadLevel;
}

const kindOf = ({ command }: Request): CommandKind | undefined =>
  command ? KIND_OF_FIELD.get(bodyField(command)) : undefined;

function isOfSale(request: Request): boolean {
  const kind = kindOf(request);
  return kind !== undefined && (kind === 'purchase' || COMMANDS[kind].isOnOrder === true);
}

const isPublication = (request: Request): boolean => kindOf(request) === 'publish';

/** A poll has a group that is up to date with some revision. In a load, every group is at its start or in the middle of its runs. */
const isLoad = ({ cursors = [] }: Request): boolean =>
  cursors.every(({ revision, nextRun }) => !revision || Boolean(nextRun));

/** Runs a unary call when it is its turn. Without a scheduler, as for the steps of a typed call that has had its turn, it begins now. */
export function scheduleCall<Response>(
  scheduler: WorkScheduler | undefined,
  rpc: Rpc,
  { caller, deadlineMs }: ServedCall,
  decoded: unknown,
  run: () => Promise<Response>,
): Promise<Response> {
  if (scheduler === undefined) return run();
  const request = decoded as Request;
  const isCommand = rpc === TICKETS.execute;
  if (rpc === SALES_CALLS.buy || (isCommand && isOfSale(request))) scheduler.noteSale();
  if (isCommand && isPublication(request)) return schedulePublication(scheduler, caller.id, run);
  const isBulk = rpc === TICKETS.listOrders || (rpc === TICKETS.readAvailability && isLoad(request));
  const settles = rpc.work === 'read' && isSettlingRead(caller.role, () => request);
  const work = isBulk ? 'bulk' : settles ? 'settle-read' : rpc.work;
  if (!isQueued(work)) return run();
  const isRemote =
    (request.read?.level ?? request.level) === pb.ReadLevel.READ_LEVEL_LINEARIZABLE ||
    Boolean(request.read?.minPosition);
  // Bulk reads always take a place, because archiving reads whole runs linearizably.
  return scheduler.run({ work, caller: caller.id, deadlineMs, isRemote: isRemote && work !== 'bulk' }, run);
}

/**
 * Submits a batch of commands. It stays whole and begins now, unless it consists of publications, which wait one by one.
 * @param submit Calls `answered` whenever some of the given commands have their outcomes.
 */
export function scheduleBatch(
  scheduler: WorkScheduler | undefined,
  call: ServedCall,
  commands: pb.SequencedCommand[],
  submit: (commands: pb.SequencedCommand[], answered?: () => void) => void,
): void {
  if (scheduler === undefined || !commands.every(isPublication)) {
    if (scheduler !== undefined && commands.some(isOfSale)) scheduler.noteSale();
    submit(commands);
    return;
  }
  for (const command of commands) {
    const run = (): Promise<void> => new Promise((answered) => submit([command], answered));
    schedulePublication(scheduler, call.caller.id, run).catch((error: unknown) => call.fail(error));
  }
}

/** The job has no deadline, because the group's queue checks that of a command. */
const schedulePublication = <T>(
  scheduler: WorkScheduler,
  caller: string,
  run: () => Promise<T>,
): Promise<T> => scheduler.run({ work: 'publish', caller, deadlineMs: Infinity }, run);
