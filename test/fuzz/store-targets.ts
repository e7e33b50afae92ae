/**
 * The readers of logs, snapshots, LevelDB's files and peer frames. Most samples get a valid checksum after the mutation, because
 * the checksum would otherwise stop the input before it reaches the parser.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { crc32c } from 'node:zlib';
import { ClassicLevel } from 'classic-level';
import { decodeRequest } from '../../src/edge/grpc/method-handlers.js';
import { RailkvError } from '../../src/proto/errors.js';
import { pb } from '../../src/proto/index.js';
import { PEER } from '../../src/proto/services.js';
import type { Message } from '../../src/raft/message.js';
import { conditionIn } from '../../src/server/host/peers/node-condition.js';
import { decodeMessage } from '../../src/server/host/replica/raft-codec.js';
import { verifyChecksum, withChecksum } from '../../src/store/checksum.js';
import { damagedTables } from '../../src/store/level/table-check.js';
import { SLOTS_FILE } from '../../src/store/log/slot-file.js';
import type { MemoryDisk } from '../../src/store/memory/memory-disk.js';
import {
  checkedChunks,
  decodeFrames,
  encodeFrame,
  SNAPSHOT_FILE_MARK,
} from '../../src/store/snapshot/snapshot-file.js';
import { StoreError } from '../../src/store/store-error.js';
import { collect, sender } from '../../src/store/testing/rows.js';
import { append, entries, hard, metaOf, newDisk, newGroup, openNode } from '../../src/store/testing/world.js';
import { decodeCommandEntry } from '../../src/store/tickets/commands/command-entry.js';
import { SimTransport } from '../sim/peer-transport.js';
import { purchase } from '../sim/sample-commands.js';
import { trainOnSale } from '../sim/train-on-sale.js';
import { sample, type TargetFactory } from './target.js';

const isStoreError = (error: unknown): boolean => error instanceof StoreError;

/** Returns the disk of a stopped node with the log of one group, and the tombstone of another. */
async function diskWithLog(): Promise<MemoryDisk> {
  const disk = await newDisk();
  const store = await openNode(disk);
  await newGroup(store, metaOf(2, 'west'));
  await append(store, 2, entries(2, 4, 1), hard(1, 1, 3));
  await newGroup(store, metaOf(3, 'north'));
  await store.removeGroup(3, 2);
  await store.close();
  return disk;
}

const logs: TargetFactory = async () => {
  const valid = await diskWithLog();
  const rows = await (await valid.openEngine('log', { create: false })).scan({}, 100, 1 << 20);
  const slots = await (await valid.openFile(SLOTS_FILE, { create: false })).read(0, 64);
  async function openWith(change: (disk: MemoryDisk) => Promise<void>): Promise<void> {
    const disk = await diskWithLog();
    await change(disk);
    await (await openNode(disk)).close();
  }
  const openWithRow = (old: Uint8Array, key: Uint8Array, value: Uint8Array): Promise<void> =>
    openWith(async (disk) => {
      const engine = await disk.openEngine('log', { create: false });
      await engine.write(
        [
          { type: 'del', key: old },
          { type: 'put', key, value },
        ],
        { sync: true },
      );
      await engine.close();
    });
  const samples = rows.flatMap(({ key, value }) => {
    const name = Buffer.from(key).toString('hex');
    const content = verifyChecksum(key, value);
    return [
      sample(`key ${name}`, key, (input) => openWithRow(key, input, value)),
      sample(`value of ${name}`, content ?? value, (input) =>
        openWithRow(key, key, content === undefined ? input : withChecksum(key, input)),
      ),
    ];
  });
  const slot = sample(SLOTS_FILE, slots ?? '', (input) =>
    openWith(async (disk) => (await disk.openFile(SLOTS_FILE, { create: false })).write(0, input)),
  );
  return { samples: [...samples, slot], isRefusal: isStoreError };
};

const snapshots: TargetFactory = async () => {
  const frames = (await collect(await sender(5, ['G1']))).map(encodeFrame);
  const read = (file: Buffer): Promise<unknown> =>
    Array.fromAsync(checkedChunks(2, decodeFrames('snapshot', Readable.from([file]))));
  const samples = frames.map((frame, at) =>
    sample(`frame ${at}`, frame.subarray(8), (input) => {
      const head = Buffer.alloc(8);
      head.writeUInt32BE(input.length);
      head.writeUInt32BE(crc32c(input), 4);
      return read(Buffer.concat([SNAPSHOT_FILE_MARK, ...frames.toSpliced(at, 1, head, input)]));
    }),
  );
  const file = sample('file', Buffer.concat([SNAPSHOT_FILE_MARK, ...frames]), read);
  return { samples: [file, ...samples], isRefusal: isStoreError };
};

const levelFiles: TargetFactory = async (folder) => {
  const database = new ClassicLevel(folder);
  await database.batch(
    Array.from({ length: 400 }, (_, at) => ({ type: 'put', key: `key ${at}`, value: `value ${at}` })),
  );
  await database.compactRange('a', 'z');
  await database.close();
  const samples = readdirSync(folder)
    .filter((name) => /\.ldb$|^MANIFEST|^CURRENT/.test(name))
    .map((name) => {
      const [path, valid] = [join(folder, name), readFileSync(join(folder, name))];
      return sample(name, valid, (input) => {
        writeFileSync(path, input);
        return damagedTables(folder).finally(() => writeFileSync(path, valid));
      });
    });
  return { samples, isRefusal: () => false };
};

/** Records one frame of each shape while a simulated cluster starts and sells a seat. */
async function recordedFrames(): Promise<Map<string, Uint8Array>> {
  const frames = new Map<string, Uint8Array>();
  const send = Reflect.get(SimTransport.prototype, 'send');
  SimTransport.prototype.send = function (this: SimTransport, node, frame) {
    const bytes = pb.PeerFrame.encode(frame).finish();
    const messages = (frame.messages ?? []).map(
      ({ message }) => `${message?.type}/${message?.entries?.length}`,
    );
    const fields = Object.entries(frame).flatMap(([name, value]) => (String(value ?? '') === '' ? [] : name));
    frames.set([...fields, ...messages, Math.round(Math.log2(bytes.length))].join(' '), bytes);
    frames.set('hello', pb.PeerFrame.encode({ hello: this.handlers.hello(node) }).finish());
    return send.call(this, node, frame);
  };
  const { cluster, group } = await trainOnSale();
  await cluster.execute(group, purchase(cluster.time.nowMs, 'order-1'));
  cluster.shutDown();
  SimTransport.prototype.send = send;
  return frames;
}

/** A frame is decoded but not delivered, because Raft trusts a well-formed message of an authenticated peer. */
const peerFrames: TargetFactory = async () => {
  function decode(input: Buffer): void {
    const { heartbeat, messages } = decodeRequest(PEER.exchange.requestDeserialize, input);
    if (heartbeat) conditionIn(heartbeat);
    for (const wire of messages ?? []) {
      let message: Message;
      try {
        message = decodeMessage(new pb.RaftMessage(wire.message ?? {}));
      } catch (error) {
        if (error instanceof RangeError) continue;
        throw error;
      }
      for (const { data } of message.entries) decodeCommandEntry(data);
    }
  }
  return {
    samples: [...(await recordedFrames())].map(([name, bytes]) => sample(name, bytes, decode)),
    isRefusal: (error) => error instanceof RailkvError,
  };
};

export const STORE_TARGETS = { logs, snapshots, 'level-files': levelFiles, 'peer-frames': peerFrames };
