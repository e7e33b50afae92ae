import { describe, expect, it } from 'vitest';
import type { LostOrder } from '../../client/index.js';
import { RailkvError } from '../../proto/errors.js';
import { EXIT } from '../../proto/exit-codes.js';
import { runWith } from '../testing/fakes.js';
import { sampleOffer, sampleOrder } from '../testing/samples.js';

const ENTER =
  'sale enter-lost --order-id 4711 --train G1 --date 2026-12-01 --from 北京南 --to 上海虹桥 --class second';

async function enter(options: string, refusal?: RailkvError) {
  const entered: LostOrder[] = [];
  const ran = await runWith(`${ENTER} ${options}`.split(' '), {
    orders: { passengerIds: async (documents) => documents.map((document) => `id of ${document}`) },
    tickets: {
      search: async () => ({ offers: [sampleOffer()], unanswered: [], ageMs: 0 }),
      enterLost: async (lost) => {
        if (refusal) throw refusal;
        entered.push(lost);
        return sampleOrder();
      },
    },
  });
  return { ...ran, passengers: entered.flatMap(({ passengers }) => passengers) };
}

describe('railkv sale enter-lost', () => {
  it('enters documents under the ids that a purchase derives', async () => {
    const ran = await enter('--document E11111 --document E22222 --seat 4-12A,4-12B --kind E22222=child');
    expect(ran.passengers).toEqual([
      { id: 'id of E11111', seat: '4-12A' },
      { id: 'id of E22222', seat: '4-12B', kind: 'child' },
    ]);
  });

  it.each(['--seat 4-12A', '--document E11111', '--passenger P1 --document E11111 --seat 4-12A'])(
    'enters nothing with %s',
    async (options) => {
      expect(await enter(options)).toMatchObject({ code: EXIT.usage, passengers: [] });
    },
  );

  it.each([
    ['SEAT_TAKEN', 'repeat the refund'],
    ['PASSENGER_HOLDS_TRAIN', 'repeat the refund'],
    ['REQUEST_ID_REUSED', '--order-id'],
    ['REQUEST_EXPIRED', 'clock'],
    ['ABANDONED', 'two minutes'],
    ['RUN_CHANGING', 'two minutes'],
    ['DEPARTED', '--from'],
  ] as const)('gives advice for %s that fits its options', async (reason, advice) => {
    const { stderr } = await enter('--passenger P1 --seat 4-12A', new RailkvError(reason, 'refused'));
    expect(stderr).toContain(advice);
    expect(stderr).not.toMatch(/--request-id|leave --seat out/);
  });
});
