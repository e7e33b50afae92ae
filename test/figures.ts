/**
 * A figure depends on the speed of the machine, as a pause does. Every run prints it with its target, and the campaign records it.
 * Only a benchmark, which has the machine to itself and passes `--targets`, fails if it misses the target.
 */
import { Option } from 'commander';

export interface Figure {
  /** What was measured, with its value. */
  readonly measured: string;
  readonly target: string;
  readonly isMet: boolean;
}

const MISSED = ', missed)';

export const targetsOption = (): Option =>
  new Option('--targets', 'fail if a figure, such as a pause, misses its target; it needs an idle machine');

export const figureLine = ({ measured, target, isMet }: Figure): string =>
  `figure: ${measured} (target ${target}${isMet ? ')' : MISSED}`;

/** Returns the figures that a log has, each with its target. */
export const figuresIn = (log: string): string[] => log.match(/(?<=^ *figure: ).*/gm) ?? [];

export const isMissed = (figure: string): boolean => figure.endsWith(MISSED);
