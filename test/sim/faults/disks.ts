/**
 * Disks that fail, fill up, stall or return wrong data. Permanent corruption is limited by a budget, because the other replicas
 * must be able to continue and no acknowledged sale may be on corrupt disks only.
 */

import { PEERS_FILE } from '../../../src/store/directory/peer-boot-ids.js';
import { decodeEntryKey } from '../../../src/store/log/log-layout.js';
import { SLOTS_FILE } from '../../../src/store/log/slot-file.js';
import type { DiskError } from '../../../src/store/memory/faults.js';
import { MemoryDisk } from '../../../src/store/memory/memory-disk.js';
import { NodeStore } from '../../../src/store/node-store.js';
import { type ArmOptions, PROMPT_DISK, ROOM_AGAIN_BYTES } from '../sim-disk.js';
import type { SimNode } from '../sim-node.js';
import { type Begin, type FaultContext, NOTHING_TO_UNDO, pickUp, type Undo, untilIt } from './fault.js';

type DiskErrorCode = DiskError['code'];

/**
 * Schedules an error on the disk of a running node, and does so again if the process ends before the error occurs. After the
 * error, the process must exit without doing anything else. A process that is still starting may close its databases first, but must
 * never reach the network.
 */
function failing(context: FaultContext, arm: (node: SimNode, turn: number) => ArmedError): Undo | undefined {
  const { cluster, keeper, forMs } = context;
  let struck = false;
  const attempt = (turn: number): boolean => {
    const node = pickUp(context);
    if (node === undefined) return false;
    const { life } = node;
    const { nth, code, what, ...options } = arm(node, turn);
    keeper.expectExit(node, code);
    context.prepared(`${node.id}, ${what}`);
    const takeBack = node.store.arm('error', nth, {
      ...options,
      code,
      struck: ({ kind, target }) => {
        struck = true;
        context.tell(`${node.id}: ${code}, ${kind} of ${target}`, node);
        const isStarting = node.transport?.live !== true;
        const check = (): void => {
          if (!node.up || node.life !== life) return;
          if (isStarting && node.transport?.live !== true) cluster.time.at(cluster.time.nowMs + 1, check);
          else context.fail('EndsAtFailedWrite', `node ${node.id} goes on`);
        };
        cluster.time.soon(check);
      },
    });
    cluster.time.at(cluster.time.nowMs + forMs, () => {
      takeBack();
      untilIt(context, () => struck || attempt(turn + 1));
    });
    return true;
  };
  return attempt(0) ? NOTHING_TO_UNDO : undefined;
}

interface ArmedError extends ArmOptions {
  readonly nth: number;
  readonly code: DiskErrorCode;
  readonly what: string;
}

/**
 * One write or its sync fails, although later ones would succeed. The process must exit immediately, because it cannot know what
 * is on the disk. After a restart it must have everything that it acknowledged.
 */
export const diskError: Begin = (context) =>
  failing(context, (_node, turn) => {
    const { random } = context;
    const target = turn > 0 ? 'anything' : random.pick(['anything', 'log', 'state', SLOTS_FILE, PEERS_FILE]);
    const nth = turn > 0 ? 1 : random.between(1, 20);
    const what = `write ${nth} to ${target}`;
    return { nth, code: 'EIO', what, ...(target !== 'anything' && { target }) };
  });

/**
 * A sync fails although the write reaches the disk, so a failed write may be present after the next start. The following sync
 * would succeed, as it does in LevelDB and in the kernel, which marks pages as clean even if it never wrote them.
 */
export const syncError: Begin = (context) =>
  failing(context, (_node, turn) => {
    const target = context.random.pick(['log', 'state']);
    const nth = turn > 0 ? 1 : context.random.between(1, 10);
    return { nth, code: 'EIO', kept: true, what: `sync ${nth} of ${target}`, ...(turn < 2 && { target }) };
  });

/**
 * A node runs out of file descriptors during its start or in a read soon after it. The next start must succeed with no corrupt
 * replica. The fault picks another node if the first reads too little to hit the error, or loses its disk before it restarts.
 */
export const tooManyFiles: Begin = (context) => {
  const { cluster, keeper, random, forMs } = context;
  let struck = false;
  const attempt = (kind: 'open' | 'read', nth: number): boolean => {
    const node = pickUp(context);
    if (node === undefined || !keeper.settled(node)) return false;
    node.kill();
    keeper.expectExit(node, 'EMFILE');
    const downMs = Math.min(forMs, 1_000);
    keeper.startIn(node, downMs, () => {
      node.store.arm('error', nth, {
        kind,
        code: 'EMFILE',
        struck: ({ target }) => {
          struck = true;
          context.tell(`${node.id}, ${kind} of ${target}`, node);
        },
      });
    });
    context.prepared(node.id);
    cluster.time.at(cluster.time.nowMs + downMs + LURKS_MS, () => {
      untilIt(context, () => struck || attempt('open', 1));
    });
    return true;
  };
  const kind = random.pick(['open', 'read'] as const);
  return attempt(kind, random.between(1, kind === 'open' ? 3 : 6)) ? NOTHING_TO_UNDO : undefined;
};

/** The disk is full for a while. */
export const diskFull: Begin = (context) => {
  const { cluster, keeper, random, forMs } = context;
  let struck = false;
  const attempt = (slackBytes: number): boolean => {
    const node = pickUp(context);
    if (node === undefined) return false;
    const { disk, store } = node;
    disk.capacityBytes = disk.usedBytes + slackBytes;
    keeper.expectExit(node, 'ENOSPC');
    context.prepared(`${node.id} has ${slackBytes} bytes left`);
    store.onFull = () => {
      struck = true;
      context.tell(node.id, node);
    };
    cluster.time.at(cluster.time.nowMs + forMs, () => {
      disk.capacityBytes = ROOM_AGAIN_BYTES;
      untilIt(context, () => struck || attempt(0));
    });
    return true;
  };
  return attempt(random.between(0, 5_000)) ? NOTHING_TO_UNDO : undefined;
};

export const diskStall: Begin = (context) => {
  const node = pickUp(context);
  if (node === undefined) return undefined;
  const { time } = context.cluster;
  node.store.stalledUntilMs = time.nowMs + context.forMs;
  context.tell(`${node.id} for ${context.forMs} ms`);
  return NOTHING_TO_UNDO;
};

export const slowDisk: Begin = (context) => {
  const { random } = context;
  const node = pickUp(context);
  if (node === undefined) return undefined;
  const syncMsMax = random.pick([20, 100, 500]);
  node.store.weather = { syncMsMin: 1, syncMsMax, readMsMax: random.pick([0, 10, 100]) };
  context.tell(`${node.id}, up to ${syncMsMax} ms a sync`);
  return () => {
    node.store.weather = PROMPT_DISK;
  };
};

function damaged(
  context: FaultContext,
  damage: (node: SimNode) => string | undefined,
  mustNotice: boolean,
): (() => void) | undefined {
  const { keeper, forMs } = context;
  const node = keeper.spendDisk(context.random);
  if (node === undefined) return undefined;
  if (node.up) node.kill();
  const what = damage(node);
  if (what === undefined) {
    keeper.giveBack(node);
    keeper.startIn(node, forMs);
    return undefined;
  }
  context.tell(`${node.id}, ${what}`, node);
  if (mustNotice) keeper.mustBeRefused(node);
  keeper.startIn(node, forMs);
  return NOTHING_TO_UNDO;
}

export const flipBit: Begin = (context) =>
  damaged(
    context,
    (node) => {
      const { random } = context;
      const { disk } = node;
      if (random.chance(0.1)) {
        const bit = random.between(0, 8_192 * 8 - 1);
        return disk.flipFileBit(SLOTS_FILE, bit) ? `bit ${bit} of the slots` : undefined;
      }
      const name = random.pick(['log', 'state'] as const);
      const keys = disk.keys(name);
      if (keys.length === 0) return undefined;
      const key = random.pick(keys);
      const bits = disk.bitsOf(name, key);
      const bit = random.between(0, Math.max(1, bits) - 1);
      const group = name === 'log' ? groupOfEntry(node, key) : undefined;
      if (!disk.flipBit(name, key, bit)) return undefined;
      if (group !== undefined) context.keeper.mustBeDamaged(node, group);
      return `bit ${bit} of ${hex(key)} in ${name}`;
    },
    false,
  );

/**
 * Returns the group whose log contains the entry. Returns undefined for an entry that was compacted or truncated, because the
 * chained checksum does not cover it.
 */
function groupOfEntry({ store }: SimNode, key: Uint8Array): number | undefined {
  const at = decodeEntryKey(key);
  const log = store.logs().find(({ group }) => group === at?.group);
  if (at === undefined || log === undefined) return undefined;
  return at.index > log.start.index && at.index <= log.last ? at.group : undefined;
}

export const dropKey: Begin = (context) =>
  damaged(
    context,
    ({ disk }) => {
      const { random } = context;
      const name = random.pick(['log', 'state'] as const);
      const keys = disk.keys(name);
      if (keys.length === 0) return undefined;
      const key = random.pick(keys);
      disk.dropKey(name, key);
      return `${hex(key)} in ${name} is gone`;
    },
    false,
  );

/**
 * The smallest number of lost log batches that a node must detect. The slot file, which records where the log ends, is one batch
 * behind the log and may lose one more write in a crash, so the loss of two batches can go unnoticed.
 */
const NOTICED_BATCHES = 3;

export const loseTail: Begin = (context) =>
  damaged(
    context,
    ({ disk }) => {
      const count = context.random.between(NOTICED_BATCHES, 8);
      disk.loseTail('log', count);
      return `the last ${count} batches of its log are gone`;
    },
    true,
  );

/** Loses writes in the middle of a database, because LevelDB silently skips a block of its log whose checksum is wrong. */
export const loseBlock: Begin = (context) =>
  damaged(
    context,
    ({ disk }) => {
      const { random } = context;
      const name = random.pick(['log', 'log', 'state'] as const);
      const count = disk.loseBlock(name, random.between(1, 12), random.between(1, 12));
      return count === 0 ? undefined : `${count} writes in the middle of ${name} are gone`;
    },
    false,
  );

/** Schedules a fault for the next read or write of a running node's disk. The node is restarted if no such operation occurs. */
function lurking(
  context: FaultContext,
  lay: (node: SimNode, struck: (what: string) => void) => void,
): Undo | undefined {
  const { keeper, cluster } = context;
  const node = keeper.spendDisk(context.random);
  if (node === undefined) return undefined;
  let done = false;
  const struck = (what: string): void => {
    done = true;
    context.tell(`${node.id}, ${what}`, node);
  };
  const begin = (): void => lay(node, struck);
  if (node.up) begin();
  const again = (): void => {
    if (done || keeper.over) return;
    if (node.up) node.kill();
    keeper.startIn(node, 10, begin);
    cluster.time.at(cluster.time.nowMs + LURKS_MS, again);
  };
  cluster.time.at(cluster.time.nowMs + LURKS_MS, again);
  context.prepared(node.id);
  return NOTHING_TO_UNDO;
}

const LURKS_MS = 2_500;
const DATABASES = ['log', 'state'] as const;

export const readError: Begin = (context) =>
  lurking(context, (node, struck) => {
    node.store.arm('error', context.random.between(1, 3), {
      kind: 'read',
      struck: ({ kind, target }) => struck(`EIO, ${kind} of ${target}`),
    });
  });

/** One read returns the previous value of its key. */
export const staleRead: Begin = (context) =>
  lurking(context, (node, struck) => {
    for (const name of DATABASES)
      node.disk.readStaleOnce(name, (key) => struck(`${hex(key)} in ${name} is read as it was`));
  });

/** A write goes to the wrong key, and the intended key keeps its old value. */
export const misdirectedWrite: Begin = (context) =>
  lurking(context, (node, struck) => {
    const { random } = context;
    const name = random.pick(DATABASES);
    node.disk.misdirectOnce(name, (puts, present) => {
      const others = present.filter((key) => !puts.includes(key));
      if (puts.length === 0 || others.length === 0) return undefined;
      const [from, to] = [random.pick(puts), random.pick(others)];
      struck(`what ${name} was to hold under ${hexOf(from)} is under ${hexOf(to)}`);
      return { from, to };
    });
  });

export const wipe: Begin = (context) =>
  damaged(
    context,
    ({ disk }) => {
      disk.wipe();
      return 'everything is gone';
    },
    true,
  );

/**
 * Checks that a node exits by itself after its data directory is deleted or moved. It could still write to its open files, but
 * anything that it acknowledged there would be lost with the directory.
 */
function endsByItself(context: FaultContext, node: SimNode, ended: () => void): void {
  const { time } = context.cluster;
  const { life } = node;
  let secondsAwake = 0;
  const look = (): void => {
    if (!node.up || node.life !== life) {
      ended();
      return;
    }
    if (!node.paused) secondsAwake += 1;
    if (secondsAwake > NOTICED_S)
      context.fail('LostDirectoryIsNoticed', `node ${node.id} goes on without its directory`);
    else time.at(time.nowMs + 1_000, look);
  };
  look();
}

/** The time allowed to notice a missing directory. A node checks every two seconds, but its clock and its CPU may be slow. */
const NOTICED_S = 8;

/** The data directory of a running node is deleted. */
export const deleteDirectory: Begin = (context) => {
  const { keeper, forMs } = context;
  const node = keeper.spendDisk(context.random, (each) => each.up && keeper.settled(each));
  if (node === undefined) return undefined;
  node.disk.takeAway('deleted');
  context.tell(node.id, node);
  endsByItself(context, node, () => {
    keeper.mustBeRefused(node);
    keeper.startIn(node, forMs);
  });
  return NOTHING_TO_UNDO;
};

/** The data directory of a running node is moved away by mistake, and later moved back. No data is lost. */
export const moveDirectory: Begin = (context) => {
  const { keeper, cluster, forMs } = context;
  const node = pickUp(context);
  if (node === undefined || !keeper.settled(node)) return undefined;
  keeper.expectExit(node, 'was moved');
  keeper.expectExit(node, 'there is no store');
  node.disk.takeAway('moved');
  context.tell(node.id, node);
  endsByItself(context, node, () => cluster.time.at(cluster.time.nowMs + forMs, () => node.disk.bringBack()));
  return NOTHING_TO_UNDO;
};

/**
 * Restores a node's disk from an old image. The image is restored after the node has run again and every peer has stored its new
 * boot id. All other nodes may have restarted by then. `test/sim/reverts/` has the cases in which some peers know nothing.
 */
export const oldCopy: Begin = (context) => {
  const { keeper, cluster, forMs, random } = context;
  // A node whose directory has been moved away would yield an empty image, and would never reach a peer again.
  const node = keeper.spendDisk(random, (each) => each.up && keeper.settled(each));
  if (node === undefined) return undefined;
  node.kill();
  const image = node.disk.image();
  let bootIds: readonly number[] | undefined;
  void bootIdsOf(image).then((found) => {
    bootIds = found;
  });
  keeper.startIn(node, 100);
  const putBack = (): void => {
    if (keeper.over) return;
    const heardBy = cluster.nodes.filter((other) => other !== node && !other.lost && !keeper.rests(other));
    if (!heardBy.every((other) => heard(other, node.id, bootIds))) {
      // Another fault may have stopped the node, and the keeper does not restart a node whose disk counts as lost.
      if (!node.up) keeper.startIn(node, 100);
      cluster.time.at(cluster.time.nowMs + HEARD_AGAIN_MS, putBack);
      return;
    }
    if (node.up) node.kill();
    node.disk.restore(image);
    node.lost = true;
    const anew = random.chance(0.3);
    context.tell(`${node.id}, as of ${forMs} ms before${anew ? '; the others start anew' : ''}`, node);
    keeper.expectExit(node, 'refuses this node');
    keeper.mustEnd(node, heardBy);
    for (const other of anew ? cluster.live() : []) {
      other.kill();
      keeper.startIn(other, random.between(1, ANEW_MS));
    }
    keeper.startIn(node, 100);
  };
  cluster.time.at(cluster.time.nowMs + forMs, putBack);
  context.prepared(`${node.id}: a copy was made`);
  return NOTHING_TO_UNDO;
};

const HEARD_AGAIN_MS = 200;
const ANEW_MS = 1_000;

async function bootIdsOf(image: ReturnType<SimNode['disk']['image']>): Promise<readonly number[]> {
  const disk = new MemoryDisk();
  disk.restore(image);
  return (await NodeStore.identityOf(disk)).bootIds;
}

/** Whether the node `by` has durably stored a boot id of the node `of` that is not in `bootIds`. */
function heard(by: SimNode, of: string, bootIds: readonly number[] | undefined): boolean {
  if (bootIds === undefined || by.transport?.live !== true) return false;
  const { peerBootIds } = by.running.core.store;
  const known = peerBootIds.of(of);
  return (
    known !== undefined &&
    !bootIds.includes(known.bootIds[0] ?? 0) &&
    peerBootIds.isDurable(of, known.incarnation)
  );
}

const hexOf = (key: string): string => hex(Buffer.from(key, 'latin1'));
const hex = (key: Uint8Array): string => Buffer.from(key).toString('hex').slice(0, 40);
