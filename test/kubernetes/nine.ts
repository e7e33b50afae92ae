/** The part that installs more nodes than the uncompressed initial data of one Secret allows. */
import assert from 'node:assert/strict';
import type { Step } from '../step.js';
import { SMALL } from './common-steps.js';
import type { Namespace } from './namespace.js';

export async function nine(space: Namespace, step: Step): Promise<void> {
  await step('an installation of nine nodes', async () => {
    await space.install(`${SMALL} --set nodes.count=9,nodes.resources.requests.cpu=100m --wait`);
    await space.ready(9);
    assert.match(
      await space.run('railkv kv put greeting hello > /dev/null; railkv kv get greeting'),
      /^hello/,
    );
    await space.waitFor('a status without problems', () => space.run('railkv status'));
  });
}
