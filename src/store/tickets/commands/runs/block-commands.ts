/** Applies SetBlock, which takes seats off general sale or puts them back, and makes the blocks that a run is published with. */
import type { pb } from '../../../../proto/index.js';
import { accessOf } from '../../../../rules/trains/block-access.js';
import { postpone } from '../../entry-budget.js';
import { BLOCKS_MAX } from '../../limits.js';
import {
  type Result,
  refuse,
  refuseCancelled,
  refuseChanging,
  refuseField,
  refuseWith,
} from '../../refusals.js';
import { mayBoard, type RunPlan } from '../../run-plan.js';
import type { Run } from '../../runs/run.js';
import { ascending, type Block, inPlan, scopeOf } from '../../seats/block.js';
import { SeatPool } from '../../seats/seat-pool.js';
import type { Applying } from '../applying.js';
import { endingOverdue } from '../holds.js';
import { serveWaitlist } from '../links/waiting.js';
import { runNotFound } from '../purchase.js';
import { namedSeats } from '../purchase-choices.js';

export const setBlock = (at: Applying, run: Run, wanted: pb.SetBlock): Result =>
  endingOverdue(at, run, () => trySetBlock(at, run, wanted));

function trySetBlock(at: Applying, run: Run, { block, count, release }: pb.SetBlock): Result {
  const { plan, blocks } = run;
  if (plan === undefined || !block) return runNotFound(at, run);
  const { name } = block;
  if (release) {
    if (!blocks.all.some((each) => each.name === name))
      return refuseWith('BLOCK_NOT_FOUND', `the run has no block ${name}`, { block: name });
    at.state.chargeChanges(run, blocks.end(name));
  } else {
    if (blocks.named(name).length > 0)
      return refuseWith('BLOCK_EXISTS', `the run already has a block ${name}`, { block: name });
    if (plan.cancelled) return refuseCancelled(plan.reason);
    if (run.isAdjusting) return refuseChanging();
    if (at.state.budget.isBounded && !serveWaitlist(at, run)) return postpone('run-busy');
    const parts = newBlock(run.pool, plan, { block, count, nowMs: at.nowMs, field: 'block' });
    if (!Array.isArray(parts)) return parts;
    for (const { seats } of parts) at.state.chargeChanges(run, seats.length);
    blocks.add(parts);
  }
  at.state.noteDue(run);
  return {};
}

/** Returns the parts of the blocks that a new run starts with, or the refusal of the first that does not suit its plan. */
export function declaredBlocks(plan: RunPlan, declared: readonly pb.Block[]): Block[] | Result {
  if (declared.length === 0) return [];
  const pool = new SeatPool();
  pool.switchPlan(plan, plan);
  const blocks: Block[] = [];
  for (const [at, block] of declared.entries()) {
    const parts = newBlock(pool, plan, { block, count: 0, nowMs: 0, field: `blocks[${at}]` });
    if (!Array.isArray(parts)) return parts;
    // They may overlap, and they grow with the run.
    blocks.push(...parts.map((part) => ({ ...part, covers: true })));
  }
  return blocks;
}

interface Request {
  readonly block: pb.Block;
  readonly count: number;
  /** The block must end later than this. */
  readonly nowMs: number;
  /** The name of the block's field in refusals. */
  readonly field: string;
}

/** @returns one part for each class in which the block has seats */
function newBlock(pool: SeatPool, plan: RunPlan, { block, count, nowMs, field }: Request): Block[] | Result {
  const { name, fromStop, untilMs } = block;
  const toStop = block.toEnd ? plan.segments : block.toStop;
  const [access, scope, releaseBeforeS] = [
    accessOf(block),
    scopeOf(block),
    block.releaseBeforeS ?? undefined,
  ];
  if (block.class !== '' && !pool.classes.get(block.class)?.published) return refuse('CLASS_NOT_FOUND');
  if (fromStop >= toStop) return refuse('FROM_NOT_BEFORE_TO');
  if (toStop > plan.segments)
    return refuseField(`${field}.to_stop`, `must be at most ${plan.segments}, the run's last stop`);
  if (access === 'boarding' && !mayBoard(plan.stops[fromStop]!))
    return refuseField(`${field}.from_stop`, 'of a quota must be a stop that allows boarding');
  const covers = scope !== undefined || access === 'seller' || access === 'request';
  const parts = (block.class === '' ? [...pool.classes.keys()] : [block.class]).map((className) =>
    inPlan(
      {
        name,
        className,
        fromStop,
        toStop,
        access,
        untilMs,
        releaseBeforeS,
        scope,
        covers,
        seats: [],
        sold: [],
      },
      plan,
    ),
  );
  const endMs = parts[0]!.untilMs;
  if (endMs > 0 && endMs <= nowMs)
    return refuseField(`${field}.${untilMs ? 'until_ms' : 'release_before_s'}`, 'has already passed');
  if (new Set(pool.blocks.all.map((each) => each.name)).add(name).size > BLOCKS_MAX)
    return refuseField(
      field,
      `is one too many, because a run has at most ${BLOCKS_MAX}: release another first`,
    );
  const refused = scope
    ? refuseScope(plan, block, field)
    : count > 0
      ? addAnySeats(pool, parts[0]!, count)
      : addNamedSeats(pool, parts, block.seats);
  if (refused !== undefined) return refused;
  const filled = parts.filter(({ seats }) => seats.length > 0);
  return filled.length > 0
    ? filled
    : refuseField(field, 'selects no seat: check its class, coaches and tags');
}

/** Refuses a coach or a tag that the train lacks, because it is probably misspelt. */
function refuseScope({ coaches, layouts }: RunPlan, block: pb.Block, field: string): Result | undefined {
  const numbers = [...new Set(coaches.map(({ number }) => number))];
  const coach = block.coaches.find((number) => !numbers.includes(number));
  if (coach !== undefined)
    return refuseWith('COACH_NOT_FOUND', `the run has no coach ${coach}: it has ${numbers.join(', ')}`, {
      coach: String(coach),
    });
  const tag = block.tags.find((each) => !layouts.values().some((layout) => layout.knowsTag(each)));
  return tag === undefined
    ? undefined
    : refuseField(`${field}.tags`, `has ${tag}, but no place of the run has that tag`);
}

function addNamedSeats(
  pool: SeatPool,
  parts: readonly Block[],
  names: readonly string[],
): Result | undefined {
  const partOf = (name: string): Block | undefined =>
    parts.length === 1
      ? parts[0]
      : parts.find((part) => pool.inventoryOf(part).layout.find(name) !== undefined);
  for (const [part, own] of Map.groupBy(names, partOf)) {
    if (part === undefined)
      return refuseWith('SEAT_NOT_FOUND', `this run has no seat ${own[0]}`, { seat: own[0]! });
    const seats = namedSeats(pool, part, own, (seat) =>
      pool.inventoryOf(part).isFree(seat, part.fromStop, part.toStop),
    );
    if (!Array.isArray(seats)) return seats;
    part.seats = ascending(seats);
  }
  return undefined;
}

function addAnySeats(pool: SeatPool, part: Block, count: number): Result | undefined {
  const inventory = pool.inventoryOf(part);
  const party = new Array<undefined>(count).fill(undefined);
  // A group's option is for one party, which wants to sit together.
  const company = part.access === 'seller' ? { seats: [], prefersOneSideOfAisle: true } : undefined;
  const seats = inventory.choose(part.fromStop, part.toStop, party, company);
  part.seats = ascending(seats ?? []);
  if (seats !== undefined) return undefined;
  const free = String(inventory.remaining(part.fromStop, part.toStop));
  return refuseWith(
    'SOLD_OUT',
    `${count} seats cannot be blocked, because the number of free seats between these stops is ${free}`,
    { free },
  );
}
