/** Reserves two items atomically, so that no basket gets only one of them: node dist/examples/basket.js [seeds] */
import { connect, RailkvError } from 'railkv/client';

const [seeds = '127.0.0.1:7201'] = process.argv.slice(2);
const railkv = await connect({ seeds: seeds.split(','), caller: 'basket' });

// The keys of a transaction begin with the same tag in braces, which keeps them in one Raft group.
const bistro = `bistro/{${crypto.randomUUID()}}`;
const [noodles, tea] = [`${bistro}/noodles`, `${bistro}/tea`];
await railkv.kv.put(noodles, '5');
await railkv.kv.put(tea, '3');

async function reserve(buyer: number): Promise<boolean> {
  const basket = `${bistro}/basket/${buyer}`;
  try {
    await railkv.kv.txn({
      conditions: [{ key: basket, revision: 0 }], // A repeated call finds the basket, and reserves nothing more.
      success: [
        { op: 'add', key: noodles, by: -1, floor: 0 },
        { op: 'add', key: tea, by: -1, floor: 0 },
        { op: 'put', key: basket, value: 'noodles, tea' },
      ],
    });
    return true;
  } catch (error) {
    if (error instanceof RailkvError && error.reason === 'BELOW_FLOOR') return false;
    throw error;
  }
}

const reserved = await Promise.all(Array.from({ length: 10 }, (_, buyer) => reserve(buyer)));
const left = await railkv.kv.getMany([noodles, tea]);
console.log(
  `${reserved.filter(Boolean).length} baskets, left: ${left[0]?.text} noodles, ${left[1]?.text} tea`,
);

await railkv.kv.deletePrefix(bistro);
await railkv.close();
