/** Keeps the keys of a prefix in memory, and follows their changes: node dist/examples/prefix-cache.js [seeds] */
import { connect, RailkvError } from 'railkv/client';

const [seeds = '127.0.0.1:7201'] = process.argv.slice(2);
const options = { seeds: seeds.split(','), caller: 'prefix-cache' };

/** Yields the cache once it is complete, and again after each change. */
async function* cacheOf(prefix: string): AsyncGenerator<ReadonlyMap<string, string>> {
  for (;;) {
    const railkv = await connect(options);
    const cache = new Map<string, string>();
    try {
      for await (const { changes, caughtUp } of railkv.kv.watch({ prefix })) {
        for (const { key, text, deleted } of changes) {
          if (deleted) cache.delete(key);
          else cache.set(key, text);
        }
        if (caughtUp) yield cache;
      }
    } catch (error) {
      // The cache must be built again after a day without contact (CURSOR_EXPIRED), and after a restore (WRONG_CLUSTER).
      // A restored cluster has a new id, so it needs a new client too.
      const reason = error instanceof RailkvError ? error.reason : undefined;
      if (reason !== 'CURSOR_EXPIRED' && reason !== 'WRONG_CLUSTER') throw error;
    } finally {
      await railkv.close();
    }
  }
}

const railkv = await connect(options);
const prefix = `platforms/${crypto.randomUUID()}/`;
const key = `${prefix}G1`;
await railkv.kv.put(key, '4');

// These writes would normally come from another program.
const writes = [() => railkv.kv.put(key, '7'), () => railkv.kv.delete(key)];
let shown = '';
for await (const cache of cacheOf(prefix)) {
  const platform = cache.get(key) ?? 'none';
  if (platform === shown) continue;
  shown = platform;
  console.log(`platform of G1: ${platform}`);
  const write = writes.shift();
  if (write === undefined) break;
  await write();
}
await railkv.close();
