/**
 * Chooses the size limit of a node's cache from `limits.cache` and from the memory that the node may use. It has no side effects.
 * With `auto`, the cache grows to that limit only if it has to (`host/node/cache-pressure.ts`).
 *
 * A cache of size C needs up to 1.5 C of live heap, because changed rows also stay in memory until the next checkpoint. The
 * process needs twice as much, up to 3 C, because V8 lets the heap grow to twice its live size between collections
 * (`main/garbage-collector.ts`).
 */
import { isLoopback, parseAddress } from '../../edge/address.js';
import { formatSize } from '../../text/quantities.js';
import { AUTO } from './limits.js';
import type { ConfiguredNode, StoreConfig } from './store-config.js';
import { semiSpaceBytesOf, YOUNG_SPACES } from './young-generation.js';

/** The memory of a process, in bytes. */
export interface Memory {
  /** V8's limit for the heap of the thread that runs the groups. */
  readonly heapBytes: number;
  /** The limit of a semi-space of V8's young generation, if a flag sets it. */
  readonly semiSpaceBytes?: number | undefined;
  readonly machineBytes: number;
  /** The limit of the container or systemd unit, or undefined if there is none. */
  readonly containerBytes: number | undefined;
}

export interface CacheSize {
  readonly bytes: number;
  /** The limit that determined the size. The values are stable, so programs may depend on them. */
  readonly bound: 'setting' | 'heap' | 'container' | 'machine' | 'minimum';
  /** A human-readable explanation of how the size was chosen. */
  readonly reason: string;
  /** Present if the memory is too small for a node, or for `limits.cache`. The text includes the remedy. */
  readonly warning?: string;
}

const MIB = 2 ** 20;
/** The heap reserved for uses other than the cache: V8's young generation, recent log entries, queued commands and encoded responses. */
const HEAP_RESERVE_BYTES = 128 * MIB;
/** The semi-space that the heap's reserve includes. */
const RESERVED_SEMI_SPACE_BYTES = 16 * MIB;
/** The memory that a node uses with an empty cache, apart from its young generation: code, the heap of the listener thread and LevelDB's buffers. */
const PROCESS_RESERVE_BYTES = 256 * MIB;
/** A busy node has been measured at 520 to 750 MB even with a small cache, because of buffers, garbage and the allocator. */
const NODE_BYTES_MIN = 1_024 * MIB;
/** The minimum automatic cache size. A smaller cache would save little memory compared with the two fixed reserves above. */
const AUTO_BYTES_MIN = 16 * MIB;

const wholeMib = (bytes: number): number => Math.floor(bytes / MIB) * MIB;
const shown = (bytes: number): string => formatSize(wholeMib(bytes) || bytes);

export function cacheSizeOf(
  config: Pick<StoreConfig, 'limits' | 'nodes'>,
  nodeId: string,
  memory: Memory,
): CacheSize {
  const share = memoryShareOf(config, nodeId, memory);
  const size = sizeWithin(share, memory, config.limits.cache);
  if (share.bytes >= NODE_BYTES_MIN) return size;
  const warning = `a node needs at least ${shown(NODE_BYTES_MIN)} of memory under load, but this one has only ${share.text}: give it more, or the system may kill it`;
  return { ...size, warning: size.warning === undefined ? warning : `${warning}; also, ${size.warning}` };
}

function sizeWithin(share: MemoryShare, memory: Memory, setting: number): CacheSize {
  // V8's heap limit includes the young generation, so a flag that enlarges it makes no room for rows.
  const flaggedBytes =
    YOUNG_SPACES * ((memory.semiSpaceBytes ?? RESERVED_SEMI_SPACE_BYTES) - RESERVED_SEMI_SPACE_BYTES);
  // Count at least the largest automatic size, so that `railkv config cache` predicts the choice of a node however it is started.
  const youngBytes = YOUNG_SPACES * Math.max(memory.semiSpaceBytes ?? 0, semiSpaceBytesOf(share.bytes));
  // The largest cache that fits is half of the heap that is not reserved. Its rows take up to 1.5 times the cache size, so they
  // fill three quarters of that heap. With a larger cache, V8 spends most of its time on garbage collection, and then aborts.
  const heapFitsBytes = Math.max(
    AUTO_BYTES_MIN,
    wholeMib((memory.heapBytes - flaggedBytes - HEAP_RESERVE_BYTES) / 2),
  );
  const heap = `V8's heap limit of ${shown(memory.heapBytes)}`;
  if (setting === AUTO) {
    const byHeap = wholeMib(heapFitsBytes / 2);
    // A cache takes up to 3 times its size in process memory, so dividing by 8 keeps the process below about half of this node's
    // memory. The rest is left for the operating system's page cache, from which orders and evicted rows are read.
    const byShare = wholeMib((share.bytes - PROCESS_RESERVE_BYTES - youngBytes) / 8);
    const reason = `sized from ${byHeap < byShare ? heap : share.text}`;
    const bytes = Math.min(byHeap, byShare);
    if (bytes < AUTO_BYTES_MIN)
      return { bytes: AUTO_BYTES_MIN, bound: 'minimum', reason: `${reason}, and raised to the minimum` };
    return { bytes, bound: byHeap < byShare ? 'heap' : share.bound, reason };
  }
  const asked = `limits.cache is ${formatSize(setting)}`;
  if (setting > heapFitsBytes)
    return {
      bytes: heapFitsBytes,
      bound: 'heap',
      reason: `lowered from ${formatSize(setting)} to fit ${heap}`,
      warning: `${asked}, but ${heap} holds a cache of at most ${formatSize(heapFitsBytes)}, which is used instead: lower the setting, or start the node with NODE_OPTIONS=--max-old-space-size=${Math.ceil((2 * setting + HEAP_RESERVE_BYTES) / MIB)}`,
    };
  const asSet = { bytes: setting, bound: 'setting', reason: 'set by limits.cache' } as const;
  const peakBytes = PROCESS_RESERVE_BYTES + youngBytes + 3 * setting;
  if (peakBytes <= share.bytes || setting <= AUTO_BYTES_MIN) return asSet;
  return {
    ...asSet,
    warning: `${asked}, with which the node may take ${shown(peakBytes)}, but it has only ${share.text}: lower or remove the setting, or the system may kill the node`,
  };
}

interface MemoryShare {
  readonly bound: 'container' | 'machine';
  readonly bytes: number;
  readonly text: string;
}

/** Returns a node's share of the memory of its machine or container, which the nodes there divide equally. */
export function memoryShareOf(
  config: Pick<StoreConfig, 'nodes'>,
  nodeId: string,
  { machineBytes, containerBytes = machineBytes }: Memory,
): MemoryShare {
  const nodes = nodesOnMachine(config.nodes, nodeId);
  const bound = containerBytes < machineBytes ? 'container' : 'machine';
  const totalBytes = Math.min(containerBytes, machineBytes);
  const total = `the ${bound}'s memory of ${shown(totalBytes)}`;
  return {
    bound,
    bytes: totalBytes / nodes,
    text: nodes === 1 ? total : `${total}, shared by ${nodes} nodes`,
  };
}

/**
 * Counts the nodes on this node's machine, including itself: those with the same `host` label or the same host in their peer address.
 * All loopback addresses count as one host.
 */
export function nodesOnMachine(nodes: readonly ConfiguredNode[], nodeId: string): number {
  const own = nodes.find(({ id }) => id === nodeId);
  if (own === undefined) return 1;
  const { host: label } = own.labels;
  return nodes.filter(
    (node) => peerHost(node) === peerHost(own) || (label !== undefined && node.labels.host === label),
  ).length;
}

function peerHost({ peer }: ConfiguredNode): string {
  const host = parseAddress(peer)?.host ?? peer;
  return isLoopback(host) ? 'localhost' : host;
}
