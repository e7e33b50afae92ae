/**
 * Keeps a browser's drafts in one encrypted cookie, so that they survive every navigation, a sign-in and a restart of the gateway.
 * Sign-out deletes the cookie.
 *
 * There is one draft for each form, so that two tabs do not overwrite each other. A draft is shown only to the buyer who
 * typed it, because the next user of a shared computer may sign in after that buyer's session has ended.
 */
import type { Context } from 'hono';
import type { Buyer, Gateway } from '../../gateway.js';
import { ChangeLimits } from '../../identity/change-limits.js';
import { EncryptedCookie } from '../../identity/encrypted-cookie.js';
import type { SessionKeys } from '../../identity/signed-cookie.js';
import { type BookingForm, FORM_PARAMETERS } from '../booking-form.js';
import type { Draft } from './draft-types.js';

/** Raise it when the shape of `Draft` changes incompatibly. */
const DRAFT_FORMAT = 1;
const DRAFTS_MAX = 4;
const DRAFT_MS = 2 * 3_600_000;
/** A draft that waits for its turn is kept longer, because a buyer may join a waiting room many hours before it opens. */
const WAITING_MS = 24 * 3_600_000;
/** A draft has document numbers, so it is not kept for an opening that is further ahead than this. */
const AHEAD_MS_MAX = 30 * WAITING_MS;

type KeptDraft = Draft & { readonly untilMs: number };

export const isSameForm = (a: Draft, b: BookingForm & Pick<Draft, 'owner'>): boolean =>
  a.owner === b.owner && a.offer === b.offer && FORM_PARAMETERS.every((name) => a[name] === b[name]);

export class DraftStore {
  readonly #cookie: EncryptedCookie<readonly KeptDraft[]>;
  readonly #limits: ChangeLimits;

  constructor(
    private readonly gateway: Gateway,
    keys: SessionKeys,
  ) {
    this.#cookie = new EncryptedCookie('railkv-draft', DRAFT_FORMAT, keys, gateway.publicUrl);
    this.#limits = new ChangeLimits({ changesPerBuyer: 1, changesPerSeller: 1 }, gateway.clock);
  }

  /** Returns the buyer's drafts, newest first. */
  of(context: Context, owner: string): readonly Draft[] {
    return this.#all(context).filter((draft) => draft.owner === owner);
  }

  /** Returns the drafts of a form whatever their owner, for a request without a session. Their input must not be shown. */
  ofForm(context: Context, form: BookingForm): readonly Draft[] {
    return this.#all(context).filter((draft) => isSameForm(draft, { ...form, owner: draft.owner }));
  }

  /**
   * Keeps a waiting draft beyond its opening, which may have been postponed, and through a pause. It rarely writes the cookie,
   * because a poll's response could overwrite a concurrent change in another tab.
   */
  prolong(context: Context, draft: Draft, opensMs: number): void {
    const nowMs = this.gateway.clock.wallMs();
    const untilMs = Math.min(Math.max(opensMs, nowMs), nowMs + AHEAD_MS_MAX) + WAITING_MS;
    if ((draft.untilMs ?? 0) < untilMs - WAITING_MS / 2) this.keep(context, { ...draft, untilMs });
  }

  /**
   * Stores the draft, and drops the oldest ones that do not fit beside it.
   * @returns False if the draft alone is too large for the cookie.
   */
  keep(context: Context, draft: Draft): boolean {
    const nowMs = this.gateway.clock.wallMs();
    const untilMs = draft.untilMs ?? nowMs + (draft.room === undefined ? DRAFT_MS : WAITING_MS);
    const others = this.#all(context).filter((other) => !isSameForm(other, draft));
    // Waiting orders are dropped last, because their pages have promised to place them.
    const ranked = [...others.filter(({ pending }) => pending), ...others.filter(({ pending }) => !pending)];
    const store = (drafts: readonly KeptDraft[]): boolean =>
      this.#cookie.set(context, drafts, Math.max(...drafts.map((each) => each.untilMs)) - nowMs);
    for (let count = Math.min(others.length, DRAFTS_MAX - 1); count >= 0; count--)
      if (store([{ ...draft, untilMs }, ...others.filter((other) => ranked.indexOf(other) < count)]))
        return true;
    if (others.length === 0 || !store(others)) this.#cookie.clear(context);
    return false;
  }

  /**
   * Returns the buyer of a waiting order whose session has ended. The cookie proves that the buyer submitted exactly this order while
   * signed in, and has not signed out since. The result must be used only to place that order.
   * @throws RailkvError RATE_LIMITED
   */
  buyerOf({ owner, room, pending }: Draft): Buyer | undefined {
    return room !== undefined && pending?.wasSignedIn
      ? this.#limits.admit('POST', { name: owner })
      : undefined;
  }

  #all(context: Context): readonly KeptDraft[] {
    const nowMs = this.gateway.clock.wallMs();
    return (this.#cookie.get(context) ?? []).filter(({ untilMs }) => untilMs > nowMs);
  }
}
