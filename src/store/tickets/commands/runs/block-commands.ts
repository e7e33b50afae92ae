/** Validates and applies SetBlock, which takes seats off general sale or puts them back. */
import type { pb } from '../../../../proto/index.js';
import { BLOCK_SEATS_MAX, BLOCKS_MAX, OPENS_MS_MAX, STOPS_MAX } from '../../limits.js';
import { type Result, refuse, refuseCancelled, refuseChanging, refuseWith } from '../../refusals.js';
import { mayBoard } from '../../run-plan.js';
import type { Run } from '../../runs/run.js';
import type { Block } from '../../seats/blocks.js';
import type { Inventory } from '../../seats/inventory.js';
import type { Applying } from '../applying.js';
import { runNotFound } from '../purchase.js';
import { namedSeats, seatNamesProblem } from '../purchase-choices.js';
import { countProblem, nameProblem, type Problem, runProblem } from '../validation/field-rules.js';

export function setBlockProblem({ run, block, count, release }: pb.SetBlock): Problem | undefined {
  const problem = runProblem('run', run) ?? nameProblem('block.name', block?.name);
  if (problem !== undefined || release) return problem;
  const seats = block?.seats ?? [];
  if (seats.length > 0 && count) return { field: 'count', message: 'must be 0 if seats are named' };
  if (seats.length > BLOCK_SEATS_MAX)
    return { field: 'block.seats', message: `must be at most ${BLOCK_SEATS_MAX}` };
  return (
    nameProblem('block.class', block?.class) ??
    countProblem('block.from_stop', block?.fromStop, 0, STOPS_MAX - 1) ??
    countProblem('block.to_stop', block?.toStop, 0, STOPS_MAX - 1) ??
    countProblem('block.until_ms', block?.untilMs, 0, OPENS_MS_MAX) ??
    (seats.length > 0
      ? seatNamesProblem('block.seats', seats)
      : countProblem('count', count, 1, BLOCK_SEATS_MAX))
  );
}

export function setBlock(at: Applying, run: Run, command: pb.SetBlock): Result {
  if (run.plan === undefined) return runNotFound(at, run);
  const name = command.block?.name ?? '';
  const known = run.blocks.all.find((block) => block.name === name);
  if (command.release) {
    if (known === undefined)
      return refuseWith('BLOCK_NOT_FOUND', `the run has no block ${name}`, { block: name });
    at.state.chargeChanges(run, known.seats.length);
    run.blocks.end(known);
  } else {
    if (known !== undefined)
      return refuseWith('BLOCK_EXISTS', `the run already has a block ${name}`, { block: name });
    const block = newBlock(run, command, at.nowMs);
    if (!('seats' in block)) return block;
    at.state.chargeChanges(run, block.seats.length);
    run.blocks.add(block);
  }
  at.state.noteDue(run);
  return {};
}

const refuseField = (field: string, message: string): Result =>
  refuseWith('INVALID_REQUEST', `${field} ${message}`, { field });

function newBlock(run: Run, command: pb.SetBlock, nowMs: number): Block | Result {
  const { block } = command;
  const [className, fromStop, toStop] = [block?.class ?? '', block?.fromStop ?? 0, block?.toStop ?? 0];
  const [quota, untilMs] = [block?.quota ?? false, block?.untilMs ?? 0];
  const { cancelled, reason, stops, segments } = run.presentPlan;
  const inventory = run.classes.get(className);
  if (cancelled) return refuseCancelled(reason);
  if (run.isAdjusting) return refuseChanging();
  if (!inventory?.published) return refuse('CLASS_NOT_FOUND');
  if (fromStop >= toStop) return refuse('FROM_NOT_BEFORE_TO');
  if (toStop > segments)
    return refuseField('block.to_stop', `must be at most ${segments}, the run's last stop`);
  if (quota && !mayBoard(stops[fromStop]!))
    return refuseField('block.from_stop', 'of a quota must be a stop that allows boarding');
  if (untilMs > 0 && untilMs <= nowMs) return refuseField('block.until_ms', 'has already passed');
  if (run.blocks.all.length >= BLOCKS_MAX)
    return refuseField(
      'block',
      `is one too many, because a run has at most ${BLOCKS_MAX}: release another first`,
    );
  const seats = block?.seats?.length
    ? namedSeats(inventory, className, block.seats, (seat) => inventory.isFree(seat, fromStop, toStop))
    : anySeats(inventory, fromStop, toStop, command.count);
  if (!Array.isArray(seats)) return seats;
  return { name: block?.name ?? '', className, fromStop, toStop, quota, untilMs, seats, sold: [] };
}

function anySeats(inventory: Inventory, from: number, to: number, count: number): number[] | Result {
  const free = String(inventory.remaining(from, to));
  return (
    inventory.choose(from, to, new Array<undefined>(count).fill(undefined)) ??
    refuseWith(
      'SOLD_OUT',
      `${count} seats cannot be blocked, because the number of free seats between these stops is ${free}`,
      { free },
    )
  );
}
