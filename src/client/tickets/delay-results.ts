/** Converts delays between the protobuf messages and the SDK's plain types. */
import { RailkvError } from '../../proto/errors.js';
import type { pb } from '../../proto/index.js';
import { DELAY_S_MAX } from '../../rules/trains/run-limits.js';
import type { DelayReport, JourneyDelay, RunDelays } from '../types/delay-types.js';

/**
 * Validates the numbers, because the encoder would turn NaN into 0 and wrap numbers that are out of range.
 * @throws RailkvError INVALID_REQUEST.
 */
export function delaysToWire({ stops, reason = '', asOfMs = 0 }: DelayReport): pb.Delays {
  return {
    asOfMs: upTo(Number.MAX_SAFE_INTEGER, asOfMs, 'asOfMs'),
    arrivalS: stops.map(({ arrivalS }) => upTo(DELAY_S_MAX, arrivalS, 'stops.arrivalS')),
    departureS: stops.map(({ departureS }) => upTo(DELAY_S_MAX, departureS, 'stops.departureS')),
    reason,
  };
}

function upTo(max: number, value: number, field: string): number {
  if (Number.isInteger(value) && value >= 0 && value <= max) return value;
  throw new RailkvError('INVALID_REQUEST', `${field} is ${value}: pass an integer from 0 to ${max}`, {
    metadata: { field },
  });
}

export const runDelaysFrom = ({ asOfMs, arrivalS, departureS, reason }: pb.Delays): RunDelays => ({
  stops: arrivalS.map((each, stop) => ({ arrivalS: each, departureS: departureS[stop] ?? 0 })),
  ...(reason && { reason }),
  asOfMs,
});

export const journeyDelayFrom = (delay: pb.JourneyDelay): JourneyDelay => ({
  departureS: delay.departureS,
  arrivalS: delay.arrivalS,
  ...(delay.reason && { reason: delay.reason }),
  asOfMs: delay.asOfMs,
});
