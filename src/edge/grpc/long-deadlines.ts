/**
 * Corrects the deadlines that grpc-js 1.14 truncates to 32 bits, which are those above 24.8 days. It wraps a private method, because
 * the header is removed before any interceptor runs. If a later version renames the method, railkv's tests detect this.
 */
import { createRequire } from 'node:module';

interface Internals {
  deadline: number;
  handleTimeoutHeader: (this: Internals, header: string) => void;
}

const TIMER_MS_MAX = 2 ** 31 - 1;
/** The smaller units cannot overflow, because the header has at most eight digits. */
const UNIT_MS: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1_000 };

let isInstalled = false;

/** Affects every gRPC server of this thread. A long deadline gets no timer, because the client enforces it. */
export function allowLongDeadlines(): void {
  if (isInstalled) return;
  isInstalled = true;
  // A static import of this CommonJS file can be undefined while the CLI loads its commands concurrently.
  const { BaseServerInterceptingCall } = createRequire(import.meta.url)(
    '@grpc/grpc-js/build/src/server-interceptors.js',
  ) as {
    BaseServerInterceptingCall: { prototype: Internals };
  };
  const { prototype } = BaseServerInterceptingCall;
  const original = prototype.handleTimeoutHeader;
  prototype.handleTimeoutHeader = function (header) {
    const timeoutMs = Number.parseInt(header, 10) * (UNIT_MS[header.slice(-1)] ?? 0);
    if (timeoutMs > TIMER_MS_MAX) this.deadline = Date.now() + timeoutMs;
    else original.call(this, header);
  };
}
