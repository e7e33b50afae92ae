/**
 * Runs etcd-io/raft's interaction tests against this core. The states, entries and messages of every step are compared with
 * etcd's file. Log lines are ignored.
 */
import { runTranscript, withoutLogLines } from '../transcript.js';
import type { Comparison } from './verdict.js';

export function compareInteraction(name: string, text: string): Comparison {
  const { steps } = runTranscript(text, { dialect: 'etcd', ignoreLogLines: true });
  const differing = steps.filter(({ same }) => !same);
  return {
    name,
    steps: steps.length,
    differing: differing.map(({ directive, actual }) => ({
      line: directive.line,
      command: directive.command,
      expected: withoutLogLines(directive.expected),
      actual: withoutLogLines(actual),
    })),
  };
}
