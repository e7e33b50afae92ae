import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import { ArchiveFolder, findArchivedShares } from './archive-files.js';

const DAY = { line: 'coast', date: '2026-12-02' };
const SINCE_MS = Date.parse('2026-12-01');

const orderOf = (
  reference: string,
  { role = 'secondary', soldMs = SINCE_MS, refunded = 0 } = {},
): object => ({
  reference,
  links: [{ role, share: 300 }],
  money: { state: 'paid', payment: 'pay', paid: 300, debts: refunded > 0 ? [{ amount: refunded }] : [] },
  changes: [{ kind: 'sold', atMs: soldMs }],
});

it('finds the amount that each secondary has kept once, even if two clusters have archived it', async () => {
  const directory = temporaryFolder();
  const others = [
    orderOf('primary', { role: 'primary' }),
    orderOf('old', { soldMs: SINCE_MS - 1 }),
    orderOf('refunded', { refunded: 300 }),
  ];
  for (const [cluster, refunded] of [
    ['first', 100],
    ['second', 0],
  ] as const) {
    const folder = new ArchiveFolder(directory, cluster, 0);
    await folder.prepare(DAY);
    await folder.write(
      DAY,
      Readable.from([orderOf('leg', { refunded }), ...others].map((order) => ({ order }))),
    );
  }
  expect(await findArchivedShares(directory, SINCE_MS)).toEqual([
    { payment: 'pay', reference: 'leg', amount: 200 },
  ]);
});
