/**
 * Times out calls whose request message never arrives. grpc-js would wait for as long as the connection is open, which makes such
 * calls a cheap way to exhaust a server. A call is tracked from the arrival of its headers until its handler starts.
 */
import {
  ResponderBuilder,
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
  ServerListenerBuilder,
  status,
} from '@grpc/grpc-js';
import { Slab } from '../../env/slab.js';
import { CLIENT_SERVICES, ORDER_SERVICES } from '../../proto/services.js';

/** The paths of railkv's own methods. Their handlers call `complete` when the request has arrived, which cancels its timeout. */
const OWN: ReadonlySet<string> = new Set(
  Object.values({ ...CLIENT_SERVICES, ...ORDER_SERVICES }).flatMap((methods) =>
    Object.values(methods).map(({ path }) => path),
  ),
);

interface Pending {
  readonly call: ServerInterceptingCallInterface;
  readonly sinceMs: number;
  place: number;
}

/** The property under which a call stores its tracking record. */
const PENDING = Symbol('pending');

interface TrackedCall {
  [PENDING]?: Pending;
}

export class RequestTimeout {
  readonly #pending = new Slab<Pending>();

  /** @param nowMs A monotonic clock. */
  constructor(
    private readonly limitMs: number,
    private readonly nowMs: () => number,
  ) {}

  /** The interceptor to pass in the server options. It does not track calls with a request stream, because those may be idle. */
  readonly interceptor: ServerInterceptor = (method, call) => {
    if (!method.requestStream) this.#track(call);
    if (!OWN.has(method.path)) return this.#listening(call);
    // The return type requires a ServerInterceptingCall wrapper, but grpc-js also works with the unwrapped call. That saves an
    // object and a listener per call.
    return call as unknown as ServerInterceptingCall;
  };

  #track(call: ServerInterceptingCallInterface & TrackedCall): void {
    const pending = { call, sinceMs: this.nowMs(), place: 0 };
    pending.place = this.#pending.add(pending);
    call[PENDING] = pending;
  }

  #untrack(call: object): void {
    const { [PENDING]: pending } = call as TrackedCall;
    if (pending !== undefined) this.#pending.remove(pending.place, pending);
  }

  /**
   * Stops tracking a call when its request is complete. This is for library handlers such as the health service, which never call
   * `complete` and whose watches can stay open for weeks.
   */
  #listening(call: ServerInterceptingCallInterface): ServerInterceptingCall {
    const listener = new ServerListenerBuilder().withOnReceiveHalfClose((next) => {
      this.#untrack(call);
      next();
    });
    const start = new ResponderBuilder().withStart((next) => next(listener.build()));
    return new ServerInterceptingCall(call, start.build());
  }

  /**
   * Stops tracking a call because its handler has started.
   * @param surface The object that the handler received. grpc-js keeps the call that interceptors see in its private field `call`.
   *   If that field moved, calls would stay tracked until `sweep` times them out, which is harmless for a call that has finished.
   */
  complete(surface: object): void {
    const base: unknown = (surface as { call?: unknown }).call;
    if (typeof base === 'object' && base !== null) this.#untrack(base);
  }

  /** Fails the calls that have waited longer than `limitMs`. It must be called periodically. */
  sweep(): void {
    const oldestMs = this.nowMs() - this.limitMs;
    for (const pending of this.#pending) {
      if (pending.sinceMs > oldestMs) continue;
      this.#pending.remove(pending.place, pending);
      pending.call.sendStatus({
        code: status.DEADLINE_EXCEEDED,
        details: 'timed out waiting for the request message of this call',
      });
    }
  }
}
