/** Finds out whether a node of a former cluster may still be running, by opening a TCP connection to its address. It sends no data. */
import { connect } from 'node:net';
import type { RailkvClient } from '../../client/index.js';
import { parseAddress } from '../../edge/address.js';
import type { ProbeNode } from '../payments/takeover.js';

const TIMEOUT_MS = 3_000;

export const nodeProbe =
  (railkv: Pick<RailkvClient, 'cluster'>): ProbeNode =>
  async (address) => {
    const { nodes } = await railkv.cluster.describe();
    if (nodes.some(({ clientAddress }) => clientAddress === address)) return 'gone';
    const parsed = parseAddress(address);
    if (parsed === undefined) return 'unknown';
    const socket = connect({ ...parsed, timeout: TIMEOUT_MS });
    return await new Promise<Awaited<ReturnType<ProbeNode>>>((resolve) => {
      socket.once('connect', () => resolve('listening'));
      socket.once('timeout', () => resolve('unknown'));
      socket.on('error', ({ code }: NodeJS.ErrnoException) =>
        resolve(code === 'ECONNREFUSED' ? 'gone' : 'unknown'),
      );
    }).finally(() => socket.destroy());
  };
