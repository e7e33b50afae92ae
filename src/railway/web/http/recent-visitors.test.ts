import { describe, expect, it } from 'vitest';
import type { Clock } from '../../../env/env.js';
import { RequestGuard } from './request-guard.js';

function guardWith(trustedProxies: string[] = []) {
  const state = { nowMs: 0 };
  const settings = { publicUrl: 'https://shop.example', loopback: false, requestsPerAddress: 1 };
  const guard = new RequestGuard({ ...settings, trustedProxies }, {
    monotonicMs: () => state.nowMs,
  } as Clock);
  const send = (count: number, peer: string, forwardedFor: (at: number) => string, method = 'GET'): void => {
    for (let at = 0; at < count; at++)
      guard.check({ method, peer, headers: { 'x-forwarded-for': forwardedFor(at) } }, false);
  };
  return { state, send, ...guard.visitors };
}

describe('the recent visitors', () => {
  it('include each one behind a proxy that is missing from trustedProxies, for a minute', () => {
    const { send, read, state } = guardWith();
    send(20, '10.0.0.1', (at) => `192.0.2.${at}`);
    expect(read.count()).toEqual({ served: 4, refused: 16 });
    state.nowMs = 60_000;
    expect(read.count()).toEqual({ served: 0, refused: 0 });
  });

  it('count a visitor once, although it invents X-Forwarded-For', () => {
    const { send, read } = guardWith(['10.0.0.1']);
    send(20, '198.51.100.1', (at) => `192.0.2.${at}`);
    send(20, '10.0.0.1', (at) => `192.0.2.${at}, 198.51.100.2`);
    expect(read.count()).toEqual({ served: 0, refused: 2 });
  });

  it('count changes apart from reads, because a wrong origin refuses only changes', () => {
    const { send, read, change } = guardWith(['10.0.0.1']);
    send(2_000, '10.0.0.1', (at) => `198.18.${at >> 8}.${at & 255}`);
    send(3, '10.0.0.1', (at) => `192.0.2.${at}`, 'POST');
    expect(read.count()).toEqual({ served: 1_000, refused: 0 });
    expect(change.count()).toEqual({ served: 0, refused: 3 });
  });
});
