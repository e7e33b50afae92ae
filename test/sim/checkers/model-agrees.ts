/** ReplayAgrees: the log, replayed in order on the plain reference model of tickets, gives the answers that were given. Finds
 *  what the books do not name. */

import { ModelMismatch } from '../../../src/store/tickets/testing/model-answers.js';
import { ReferenceModel } from '../../../src/store/tickets/testing/reference-model.js';
import { type Fail, runName, runOf } from './books.js';
import type { CanonCommand, CanonEntry, CanonListener } from './canon.js';
import { startsAt } from './scopes.js';

const NOT_JUDGED = new Set(['EPOCH_STALE', 'INVALID_REQUEST']);

export class ModelAgrees implements CanonListener {
  readonly #models = new Map<string, { group: number; readonly model: ReferenceModel }>();
  /** By run: request ids that the log knew before the run was published, a publication whose outcome was asked for too early
   *  among them. A model begins with its run, and cannot know them. */
  readonly #early = new Map<string, Set<string>>();

  /** Effective time, by group. Infinite once it was set back: what that forgets, and how long holds last then, is for the books
   *  to judge. */
  readonly #times = new Map<number, number>();

  /** The model cannot predict which seats moved passengers get, so `AmendedRuns` takes over with a run's first amendment. */
  readonly #amended = new Set<string>();

  constructor(private readonly fail: Fail) {}

  entry({ group, index, nowMs, commands, split }: CanonEntry): void {
    const isSetBack = nowMs < (this.#times.get(group) ?? 0);
    for (const each of split === undefined ? [group] : [group, split.child])
      this.#times.set(each, isSetBack ? Number.POSITIVE_INFINITY : nowMs);
    if (isSetBack) return;
    const byRun = new Map<string, CanonCommand[]>();
    for (const [name, known] of this.#models) if (known.group === group) byRun.set(name, []);
    for (const sent of commands) {
      const { command, answer } = sent;
      if (command === undefined || NOT_JUDGED.has(answer.refusal?.reason ?? '')) continue;
      const run = runOf(command);
      if (run === undefined) continue;
      const name = runName(run);
      if (command.amend && !answer.refusal) {
        this.#amended.add(name);
        this.#models.delete(name);
      }
      if (this.#amended.has(name)) continue;
      const id = `${sent.caller} ${command.getOutcome?.askedRequestId ?? command.requestId}`;
      if (command.publish && !answer.refusal && !this.#models.has(name))
        this.#models.set(name, { group, model: new ReferenceModel(command.publish) });
      if (!this.#models.has(name)) {
        const early = this.#early.get(name) ?? new Set();
        this.#early.set(name, early.add(id));
        continue;
      }
      if (this.#early.get(name)?.has(id) === true) continue;
      const known = byRun.get(name);
      if (known === undefined) byRun.set(name, [sent]);
      else known.push(sent);
    }
    for (const [name, sent] of byRun) {
      try {
        this.#models.get(name)?.model.follow(
          nowMs,
          sent.map(({ caller, command }) => ({ caller, command: command ?? {} })),
          sent.map(({ answer }) => answer),
        );
      } catch (error) {
        if (!(error instanceof ModelMismatch)) throw error;
        this.fail('ReplayAgrees', `group ${group}, entry ${index}, run ${name}: ${error.message}`);
      }
    }
    // A run's model goes on where its run does: request ids, holds and time are those of before.
    if (split !== undefined)
      for (const [name, known] of this.#models)
        if (known.group === group && startsAt(split.key, name)) known.group = split.child;
  }
}
