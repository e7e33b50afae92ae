/**
 * Command-line parsing for the development commands: simulator, transcripts, operations, demonstration and benchmarks. Exit code
 * 2 means that the command line was invalid and nothing ran. Exit code 1 is reserved for a run that found a failure.
 */
import { Command, InvalidArgumentError } from 'commander';

export const developmentCommand = (name: string): Command =>
  new Command(name).exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2));

/**
 * Parses a non-negative integer.
 * @throws InvalidArgumentError, which commander prints together with the option's name.
 */
export function whole(text: string): number {
  const number = Number(text);
  if (text.trim() === '' || !Number.isSafeInteger(number) || number < 0)
    throw new InvalidArgumentError('It has to be a whole number.');
  return number;
}

/** Parses a comma-separated list of non-negative integers. An empty string gives an empty list. */
export const wholes = (text: string): number[] => (text === '' ? [] : text.split(',').map(whole));

export function positive(text: string): number {
  const number = Number(text);
  if (text.trim() === '' || !Number.isFinite(number) || number <= 0)
    throw new InvalidArgumentError('It has to be a number above 0.');
  return number;
}

/** Parses an integer that is at least 1. */
export function count(text: string): number {
  const number = whole(text);
  if (number === 0) throw new InvalidArgumentError('It has to be at least 1.');
  return number;
}

export const counts = (text: string): number[] => text.split(',').map(count);
