/** The workloads in which every write has a random request id of the caller, whose record the nodes keep for a day. */
import { randomUUID } from 'node:crypto';
import { PATIENT_READ } from '../cluster/trains.js';
import { whole } from '../markdown.js';
import { orders, type Timetable } from './orders.js';
import type { Workload } from './workload.js';

const COUNTER = 'bench/counter';
const HOLD_MS = 600_000;

export const counterWithOwnIds = (writes: number): Workload => ({
  title: `${whole(writes)} own ids on one key`,
  setUp({ kv }) {
    const send = () => kv.add(COUNTER, { by: 1, requestId: randomUUID() });
    const audit = async (): Promise<string[]> => {
      const count = Number((await kv.get(COUNTER, PATIENT_READ))?.text);
      return count === writes ? [] : [`the counter is ${whole(count)} after ${whole(writes)} additions`];
    };
    return Promise.resolve({ phases: [{ name: 'additions', requests: writes, send }], audit });
  },
});

/** Each order is two writes: a hold and its confirmation. */
export const ordersWithOwnIds = (timetable: Timetable, writes: number): Workload => ({
  ...orders(timetable, Math.ceil(writes / 2), async ({ tickets }, request) => {
    const { reference } = await tickets.hold({ ...request, holdMs: HOLD_MS, requestId: randomUUID() });
    await tickets.confirm(reference, { requestId: randomUUID() });
  }),
  title: `${whole(writes)} own ids in holds and confirmations`,
});
