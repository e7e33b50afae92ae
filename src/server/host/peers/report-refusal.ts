/**
 * Lets a node whose directory was refused at an earlier start report that to its peers before it exits. Otherwise `railkv status` could
 * not distinguish it from a stopped node once the witness has restarted or was refused itself.
 *
 * The node has opened no replica, and accepts no peer, so it can neither vote nor acknowledge.
 */
import type { PeerHandlers, PeerTransport } from '../../peer-transport.js';
import type { NodeView } from '../node-view.js';
import type { Neighbours } from './neighbours.js';

const REPORT_MS_MAX = 2_000;

/** Resolves once every peer has responded, or after `REPORT_MS_MAX`. */
export async function reportRefusal(
  { env, config, neighbours }: Pick<NodeView, 'env' | 'config'> & { readonly neighbours: Neighbours },
  transport: PeerTransport,
  handlers: PeerHandlers,
): Promise<void> {
  const waiting = new Set<string>();
  const { promise: reported, resolve } = Promise.withResolvers<void>();
  await transport.start({
    ...handlers,
    hello: (toNode) => ({ ...handlers.hello(toNode), oldCopy: true }),
    // The reason must not be OLD_COPY, which would stop the peer.
    checkHello: () => ({
      reason: 'UNKNOWN_NODE',
      message: `node ${config.nodeId} is exiting, because its data directory is an old copy`,
    }),
    refused: (byNode) => {
      if (waiting.delete(byNode) && waiting.size === 0) resolve();
    },
    ended: () => {},
    frame: () => {},
  });
  neighbours.begin();
  for (const peer of neighbours.peers) waiting.add(peer);
  if (waiting.size === 0) return;
  for (const peer of neighbours.peers) transport.send(peer, {}); // a transport may connect only for its first frame
  env.clock.after(REPORT_MS_MAX, resolve);
  await reported;
}
