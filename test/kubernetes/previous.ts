/** The part that upgrades a release which the previous chart and image have installed. */
import { join } from 'node:path';
import { shellWord } from '../../src/text/shell-word.js';
import type { Step } from '../step.js';
import { BUY, startBuying } from './common-steps.js';
import { CHART, type Namespace, RELEASE } from './namespace.js';

export async function previous(space: Namespace, step: Step): Promise<void> {
  const { previousChart = '', previousTag, tags } = space.target;
  await step('the sample railway of the previous release', async () => {
    const values = shellWord(join(previousChart, 'sample-values.yaml'));
    await space.install(`--values ${values} --wait`, previousChart, previousTag);
    await space.waitFor('a ticket', () => space.run(`${BUY} P1`));
  });
  const { selling, audit } = await startBuying(space, step);
  await selling('an upgrade to this release', () =>
    space.run(
      `helm upgrade ${RELEASE} ${CHART} --reset-then-reuse-values --set-string image.tag=${shellWord(tags[0]!)} --wait --timeout 10m`,
    ),
  );
  await audit();
}
