/** Keeps the markup and the texts that are the same for every visitor of a shop in one language. */
import { dateIn, timeIn } from '../../../text/time-zones.js';
import { FORMAT_IN, type Format } from '../../sales/texts/format.js';
import type { Language } from '../../sales/texts/language.js';
import type { Gateway } from '../gateway.js';
import { Html } from '../http/html.js';

export interface LocalTime {
  /** As `YYYY-MM-DD`. */
  readonly date: string;
  readonly time: string;
  /** See `Format.season`. */
  readonly season: string;
}

/** The limits of the three caches. The limit on times holds every minute of three weeks. */
const PARTS_MAX = 1_024;
const PRICES_MAX = 8_192;
const TIMES_MAX = 32_768;

/** A cache with a key of two parts, which is emptied when it is full. A read needs neither a joined key nor the bookkeeping of an LRU cache. */
class PairCache<Key, Value> {
  readonly #groups = new Map<string, Map<Key, Value>>();
  #size = 0;

  constructor(private readonly sizeMax: number) {}

  get(group: string, key: Key): Value | undefined {
    return this.#groups.get(group)?.get(key);
  }

  add(group: string, key: Key, value: Value): Value {
    this.#size = (this.#size + 1) % this.sizeMax;
    if (this.#size === 0) this.#groups.clear();
    this.#groups.set(group, (this.#groups.get(group) ?? new Map<Key, Value>()).set(key, value));
    return value;
  }
}

/** The fragments belong to a gateway, because they contain its brand and its base path. */
const ofGateways = new WeakMap<Gateway, Partial<Record<Language, Fragments>>>();

export class Fragments {
  readonly #parts = new PairCache<string, Html>(PARTS_MAX);
  readonly #prices = new PairCache<number, string>(PRICES_MAX);
  readonly #times = new PairCache<number, LocalTime>(TIMES_MAX);

  static of(gateway: Gateway, language: Language): Fragments {
    const byLanguage = ofGateways.get(gateway) ?? {};
    ofGateways.set(gateway, byLanguage);
    byLanguage[language] ??= new Fragments(FORMAT_IN[language]);
    return byLanguage[language];
  }

  private constructor(private readonly format: Format) {}

  /**
   * Renders a part of a page once.
   * @param variant It must name every input of `render` except the gateway and the language.
   */
  part(name: string, variant: string, render: () => Html): Html {
    // The copy is one flat string. The original is a tree of concatenations, which every page would have to walk.
    return (
      this.#parts.get(name, variant) ??
      this.#parts.add(name, variant, new Html(structuredClone(render().markup)))
    );
  }

  /** Like `Format.money`. */
  money(amount: number, currency: string): string {
    return (
      this.#prices.get(currency, amount) ??
      this.#prices.add(currency, amount, this.format.money(amount, currency))
    );
  }

  localTime(timezone: string, ms: number): LocalTime {
    const second = Math.floor(ms / 1_000);
    return (
      this.#times.get(timezone, second) ??
      this.#times.add(timezone, second, {
        date: dateIn(timezone, ms),
        time: timeIn(timezone, ms),
        season: this.format.season(timezone, ms),
      })
    );
  }
}
