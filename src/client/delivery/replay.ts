/** Decides whether an answer is the replay of an earlier call's result. */
import type { pb } from '../../proto/index.js';
import type { Replayable } from '../types/replay-types.js';
import type { Command } from './command.js';

/** Marks the result of `settle`. A result that was stored below level 32 lacks the present order, so it is not marked. */
export const replayOf = ({ firstNotAfterMs }: pb.Answer): Replayable =>
  firstNotAfterMs ? { replayed: true } : {};

/**
 * Whether an earlier call ran the command. The node also returns a stored result if an attempt of this call ran and its response was
 * lost. That attempt is recognised by its expiry, which every call derives from its own start.
 */
export const isReplay = (command: Command, { firstNotAfterMs }: pb.Answer): boolean =>
  firstNotAfterMs > 0 && command.repeated && !(command.maybeDone && firstNotAfterMs === command.notAfterMs);
