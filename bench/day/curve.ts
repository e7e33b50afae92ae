/** Splits the CPU of paid orders at several rates into a fixed part and a part for each order, by least squares. */
import { markdown, whole } from '../markdown.js';
import type { Row } from './phases.js';

type Point = Pick<Row, 'perSecond' | 'cores'>;

export interface Fit {
  /** The cores that the line gives for a rate of 0. */
  readonly fixedCores: number;
  readonly msPerOrder: number;
  /** The measured cores at each of the curve's rates. */
  readonly cores: readonly number[];
  /** The measured cores at the peak, which is not part of the fit and thus shows how the line extrapolates. */
  readonly peakCores: number;
}

export interface Curve {
  readonly rates: readonly number[];
  readonly peakRate: number;
  /** By kind of process. */
  readonly fits: Readonly<Record<string, Fit>>;
}

const mean = (numbers: readonly number[]): number =>
  numbers.reduce((sum, each) => sum + each, 0) / numbers.length;

export function fitCurve(points: readonly Point[], peak: Point): Curve {
  const rates = points.map(({ perSecond }) => perSecond);
  const offsets = rates.map((rate) => rate - mean(rates));
  const fits = Object.entries(peak.cores ?? {}).map(([kind, peakCores]): [string, Fit] => {
    const cores = points.map((point) => point.cores?.[kind] ?? 0);
    // Batching can make the nodes slightly less busy at a higher rate, but no order has a negative cost.
    const slope = Math.max(
      0,
      mean(offsets.map((offset, at) => offset * cores[at]!)) / mean(offsets.map((offset) => offset ** 2)),
    );
    return [
      kind,
      { fixedCores: mean(cores) - slope * mean(rates), msPerOrder: 1_000 * slope, cores, peakCores },
    ];
  });
  return { rates, peakRate: peak.perSecond, fits: Object.fromEntries(fits) };
}

export const curveTable = ({ rates, peakRate, fits }: Curve): string =>
  markdown([
    [
      'process',
      'fixed cores',
      'ms for each order',
      ...rates.map((rate) => `cores at ${whole(rate)}`),
      `at the peak of ${whole(peakRate)}`,
      'the line there',
    ],
    ...Object.entries(fits).map(([kind, { fixedCores, msPerOrder, cores, peakCores }]) => [
      kind,
      ...[fixedCores, msPerOrder, ...cores, peakCores, fixedCores + (msPerOrder * peakRate) / 1_000].map(
        (each) => each.toFixed(2),
      ),
    ]),
  ]);
