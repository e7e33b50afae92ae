import { describe, expect, it } from 'vitest';
import type { BuyerErasure, EraseBuyerOptions } from '../../client/index.js';
import { EXIT } from '../../proto/exit-codes.js';
import { runWith } from '../testing/fakes.js';

const SETTLED = {
  hadContact: true,
  listedOrders: 2,
  lastRunDate: '2026-11-01',
  unsettledOrders: 0,
  unsettled: [],
};
const OWED: BuyerErasure = {
  ...SETTLED,
  unsettledOrders: 1,
  unsettled: [{ reference: 'l/G1/2026-11-01/k', cause: 'refund' }],
};

async function erase(erasure: BuyerErasure, ...flags: string[]) {
  const erased: EraseBuyerOptions[] = [];
  const eraseBuyer = async (_: string, options: EraseBuyerOptions = {}) => {
    if (!options.dryRun) erased.push(options);
    return erasure;
  };
  return { ...(await runWith(['buyer', 'erase', 'alice', ...flags], { orders: { eraseBuyer } })), erased };
}

describe('railkv buyer erase', () => {
  it('says what it erased, what remains and until when', async () => {
    const { code, stdout, erased } = await erase(SETTLED, '--yes');
    expect([code, erased]).toMatchObject([EXIT.ok, [{ force: false }]]);
    expect(stdout).toContain('erased the contact details and the list of 2 orders of alice');
    expect(stdout).toMatch(/Raft logs +the erased values, for up to 24 hours/);
    expect(stdout).toMatch(/continuous backup +everything, for backup.keep plus two days/);
    const json = JSON.parse((await erase(SETTLED, '--yes', '-o', 'json')).stdout);
    expect(json.remains[0]).toMatchObject({ place: 'Raft logs', until: '2026-11-23T12:00:00.000Z' });
    expect(JSON.stringify(json.remains)).toMatch(/stays in the server's files.*nats stream purge/);
    expect(stdout).not.toContain('tombstone');
  });

  it('erases nothing in a dry run or without confirmation', async () => {
    expect(await erase(OWED, '--dry-run')).toMatchObject({ code: EXIT.ok, erased: [] });
    const unconfirmed = await erase(SETTLED);
    expect(unconfirmed).toMatchObject({ code: EXIT.refused, erased: [] });
    expect(unconfirmed.stderr).toContain('CONFIRMATION_NEEDED');
  });

  it('refuses while the buyer is owed money, and warns if it is forced', async () => {
    const refused = await erase(OWED, '--yes');
    const forced = await erase(OWED, '--yes', '--force');
    expect(refused).toMatchObject({ code: EXIT.refused, erased: [] });
    expect(forced).toMatchObject({ code: EXIT.ok, erased: [{ force: true }] });
    for (const { stderr } of [refused, forced])
      expect(stderr).toContain('l/G1/2026-11-01/k: a refund is pending');
  });
});
