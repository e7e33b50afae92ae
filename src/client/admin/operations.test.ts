import { expect, test } from 'vitest';
import { PLACEMENT } from '../../proto/services.js';
import { testClient } from '../testing/test-client.js';

test('a change of only unknown settings is refused, and an unknown name beside known ones gets a warning', async () => {
  const warnings: string[] = [];
  const { cluster, railkv, run } = await testClient({ warn: (message) => warnings.push(message) });
  cluster.answer(PLACEMENT.setSettings, ({ settings }) => ({ settings: settings ?? {} }));
  const change = (settings: object) => run(railkv.operations.setSettings(settings));
  for (const settings of [{ downAfter: 60_000 }, { downAfter: 60_000, arrivingMax: undefined }])
    await expect(change(settings)).rejects.toThrow(/names no known setting.*downAfterMs/);
  await expect(change({})).resolves.toBeDefined();
  expect((await change({ downAfter: 60_000, arrivingMax: 2 })).arrivingMax).toBe(2);
  expect(warnings).toEqual([expect.stringContaining('ignores the unknown setting downAfter')]);
});
