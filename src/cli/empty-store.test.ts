import { expect, it } from 'vitest';
import { type RailkvClient, RailkvError } from '../client/index.js';
import { withAdviceIfEmpty } from './empty-store.js';
import { errorReportOf } from './output/errors.js';

const report = errorReportOf(new RailkvError('RUN_NOT_FOUND', 'there is no such run'), false);
const fail = () => Promise.reject(new RailkvError('NO_LEADER', 'no leader responded'));
const clientWith = async (lines: () => Promise<unknown[]>) =>
  ({ tickets: { lines } }) as unknown as RailkvClient;

it('advises an import only if the cluster has no lines', async () => {
  const [empty, filled] = [clientWith(async () => []), clientWith(async () => [{ line: 'east' }])];
  expect((await withAdviceIfEmpty(report, empty)).next).toContain('railkv timetable import');
  expect(await withAdviceIfEmpty(report, filled)).toBe(report);
});

it("keeps the command's own error if the lines cannot be read", async () => {
  expect(await withAdviceIfEmpty(report, clientWith(fail))).toBe(report);
  expect(await withAdviceIfEmpty(report, fail())).toBe(report);
});
