/** Validates the fields of the commands Checked and UndoCheck. */

import type { pb } from '../../../../proto/index.js';
import { OPENS_MS_MAX, PASSENGERS_MAX } from '../../limits.js';
import { countProblem, nameProblem, type Problem, runProblem } from './field-rules.js';
import { reasonProblem } from './life-cycle-rules.js';

export const checkedProblem = (command: pb.Checked): Problem | undefined =>
  runProblem('run', command.run) ??
  nameProblem('buyer', command.buyer) ??
  nameProblem('order_id', command.orderId) ??
  countProblem('created_ms', command.createdMs, 1, OPENS_MS_MAX) ??
  countProblem('ticket', command.ticket, 0, PASSENGERS_MAX - 1) ??
  countProblem('at_ms', command.atMs, 0, OPENS_MS_MAX);

export const undoCheckProblem = (command: pb.UndoCheck): Problem | undefined =>
  runProblem('run', command.run) ??
  nameProblem('buyer', command.buyer) ??
  nameProblem('order_id', command.orderId) ??
  nameProblem('passenger_id', command.passengerId) ??
  reasonProblem(command.reason);
