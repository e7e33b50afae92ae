import { expect, test } from 'vitest';
import { PLACEMENT } from '../../proto/services.js';
import { testClient } from '../testing/test-client.js';

test('a change with an unknown name at any depth is refused before it is sent', async () => {
  const { cluster, application, run } = await testClient();
  let sent = 0;
  cluster.answer(PLACEMENT.setSettings, ({ settings }) => {
    sent += 1;
    return { settings: settings ?? {} };
  });
  const change = (settings: object) => run(application.operations.setSettings(settings));
  for (const [settings, message] of [
    [{ downAfter: 60_000 }, /settings\.downAfter is unknown.*downAfterMs/],
    [{ downAfter: 60_000, arrivingMax: 2 }, /settings\.downAfter is unknown/],
    [{ trustedAgencies: { name: ['north'] } }, /settings\.trustedAgencies\.name is unknown.*names/],
    [{ maintenance: { on: true, repair: true } }, /settings\.maintenance\.repair is unknown/],
    [{ toString: 1 }, /settings\.toString is unknown/],
    [{ trustedAgencies: ['north'] }, /settings\.trustedAgencies/],
    [{ backup: true }, /settings\.backup/],
  ] as const)
    await expect(change(settings)).rejects.toThrow(message);
  expect(sent).toBe(0);
  await expect(change({})).resolves.toBeDefined();
  const returned = await change({ arrivingMax: 2, maintenance: { on: true }, backup: { expected: true } });
  expect((await change(returned)).arrivingMax).toBe(2);
});
