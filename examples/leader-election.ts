/** Three candidates lead in turn, and a former leader's write is rejected: node dist/examples/leader-election.js [seeds] */
import { connect } from 'railkv/client';

const [seeds = '127.0.0.1:7201'] = process.argv.slice(2);

/** Each candidate would normally be a process on its own machine. */
async function campaign(name: string): Promise<void> {
  const railkv = await connect({ seeds: seeds.split(','), caller: name });

  // Candidates are elected in order of arrival. If a leader crashes, the next one follows after the TTL.
  const lock = await railkv.kv.lock('{mailer}/leader', { value: name, ttlMs: 15_000 });
  const leader = await railkv.kv.get('{mailer}/leader'); // Other programs read or watch this key.

  // A real leader works until lock.signal aborts. The fence protects each write, even if this process was paused.
  const work = async (): Promise<string> => {
    const { succeeded } = await railkv.kv.txn({
      conditions: [lock.fence],
      success: [{ op: 'add', key: '{mailer}/batches' }],
    });
    return succeeded ? 'accepted' : 'rejected';
  };
  console.log(`${leader?.text} leads with token ${lock.token}: write ${await work()}`);

  await lock.release();
  console.log(`${name} has resigned: write ${await work()}`);
  await railkv.close();
}

await Promise.all(['mailer-1', 'mailer-2', 'mailer-3'].map(campaign));
