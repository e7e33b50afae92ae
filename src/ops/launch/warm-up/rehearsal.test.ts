import { describe, expect, it, vi } from 'vitest';
import { connectGrpc as connect } from '../../../client/grpc/connect.js';
import { endProcess } from '../../../env/end-process.js';
import { hostScratchListener, type ListenerHost } from '../../../server/main/scratch-listener.js';
import { type RehearsalPlan, rehearse } from './rehearsal.js';
import { Scratch } from './scratch.js';
import { startScratchCluster } from './scratch-cluster.js';

const listeners = (): number =>
  process.getActiveResourcesInfo().filter((kind) => kind === 'TCPServerWrap').length;
const closedDownTo = (count: number): Promise<void> =>
  vi.waitFor(() => expect(listeners()).toBeLessThanOrEqual(count), { timeout: 60_000 });

function oneBurst(plan: RehearsalPlan, stop = new AbortController()): Promise<number> {
  return rehearse(plan, { signal: stop.signal, rest: async () => stop.abort() });
}

describe('a rehearsal', () => {
  it.each(['open', 'paid'] as const)('sells in the mode %s, and closes its listeners', async (sales) => {
    const before = listeners();
    expect(await oneBurst({ sales, listenerHost: hostScratchListener })).toBeGreaterThan(0);
    await closedDownTo(before);
  });

  it('closes its listeners if it is ended while it starts', async () => {
    const before = listeners();
    const stop = new AbortController();
    const listenerHost: ListenerHost = (setup) => {
      hostScratchListener(setup);
      stop.abort();
    };
    expect(await oneBurst({ sales: 'open', listenerHost }, stop)).toBe(0);
    await closedDownTo(before);
  });

  it('fails if a listener cannot start', async () => {
    const listenerHost: ListenerHost = (setup) =>
      hostScratchListener({ ...setup, tls: { ...setup.tls, key: 'invalid' } });
    await expect(oneBurst({ sales: 'open', listenerHost })).rejects.toThrow();
  });

  it('fails, and leaves the process running, after a fatal error or an exception in a timer', async () => {
    const [fatal, throwing] = [new Scratch(), new Scratch()];
    endProcess(fatal.env, 'a write failed');
    throwing.env.clock.soon(() => {
      throw new Error('an invariant broke');
    });
    await expect(fatal.failed).rejects.toThrow('a write failed');
    await expect(throwing.failed).rejects.toThrow('an invariant broke');
  });

  it('refuses a caller without its certificate', async ({ onTestFinished }) => {
    const scratch = new Scratch();
    onTestFinished(() => scratch.close());
    const own = await (await startScratchCluster(scratch, 'open', hostScratchListener))('reader');
    const seeds = (await own.cluster.nodes()).map(({ clientAddress }) => clientAddress);
    const { ca } = scratch.tlsOf({ kind: 'node', cluster: 'other', node: 'n1' }).current;
    await expect(connect({ seeds, caller: 'stranger', tls: { ca } })).rejects.toMatchObject({
      reason: 'UNAUTHENTICATED',
    });
  });
});
