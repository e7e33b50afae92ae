/**
 * Lets concurrent callers share one call to the cluster, without ever giving a caller a result from before it asked. At most one
 * call is in progress, and all callers that arrive meanwhile share the next one.
 */
export class SharedCall<T> {
  #current: Promise<T> | undefined;
  #next: Promise<T> | undefined;

  constructor(private readonly call: () => Promise<T>) {}

  get isIdle(): boolean {
    return this.#current === undefined && this.#next === undefined;
  }

  /** Returns the result of a call that begins now or later. */
  run(): Promise<T> {
    const begin = (): Promise<T> => {
      this.#next = undefined;
      this.#current = this.call().finally(() => {
        this.#current = undefined;
      });
      return this.#current;
    };
    this.#next ??= this.#current?.then(begin, begin);
    return this.#next ?? begin();
  }
}
