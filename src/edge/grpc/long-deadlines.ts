/**
 * Corrects the deadlines that grpc-js 1.14 truncates to 32 bits, which are those above 24.8 days. It wraps a private method, because
 * the header is removed before any interceptor runs. package.json pins grpc-js for that reason, but an installation can override the pin.
 */
import { createRequire } from 'node:module';
import type { Logger } from '../../env/env.js';

interface Internals {
  deadline: number;
  handleTimeoutHeader: (this: Internals, header: string) => void;
}

const TIMER_MS_MAX = 2 ** 31 - 1;
/** The smaller units cannot overflow, because the header has at most eight digits. */
const UNIT_MS: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1_000 };

const wrapped = new WeakSet<Internals>();

/** Returns undefined if this version of grpc-js lacks the private file or class. */
function callPrototype(): Internals | undefined {
  try {
    // A static import of this CommonJS file can be undefined while the CLI loads its commands concurrently.
    const file = createRequire(import.meta.url)('@grpc/grpc-js/build/src/server-interceptors.js') as {
      BaseServerInterceptingCall: { prototype: Internals };
    };
    return file.BaseServerInterceptingCall.prototype;
  } catch {
    return undefined;
  }
}

/** Affects every gRPC server of this thread. A long deadline gets no timer, because the client enforces it. */
export function allowLongDeadlines(log: Logger, prototype = callPrototype()): void {
  if (typeof prototype?.handleTimeoutHeader !== 'function') {
    const next = 'install the version of @grpc/grpc-js that railkv names in its package.json';
    log.warn({ next }, 'unsupported version of grpc-js: calls with a deadline above 24 days may fail');
    return;
  }
  if (wrapped.has(prototype)) return;
  wrapped.add(prototype);
  const original = prototype.handleTimeoutHeader;
  prototype.handleTimeoutHeader = function (header) {
    const timeoutMs = Number.parseInt(header, 10) * (UNIT_MS[header.slice(-1)] ?? 0);
    if (timeoutMs > TIMER_MS_MAX) this.deadline = Date.now() + timeoutMs;
    else original.call(this, header);
  };
}
