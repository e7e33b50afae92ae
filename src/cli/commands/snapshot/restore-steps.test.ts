import { expect, it } from 'vitest';
import { remainingSteps } from './restore-steps.js';

const stepsOf = (stopsSales: boolean, hadPayments: boolean, formerAgencies: string[] = []) =>
  remainingSteps({
    clusterId: 'new',
    manifest: { clusterId: 'old' },
    config: { file: 'cluster.yaml', services: undefined },
    stopsSales,
    hadPayments,
    formerAgencies,
    formerFreeLines: formerAgencies.length > 0 ? ['shuttle'] : [],
  });

it('a cluster with only plain keys gets no step about sales', () => {
  expect(stepsOf(false, false).map(([number]) => number)).toEqual([3, 8, 10]);
});

it('a cluster without payments enters its lost tickets and resumes the sale, without services or a reconciliation', () => {
  const text = stepsOf(true, false).join('\n');
  expect(text).toMatch(/6,.*sale enter-lost\n7,.*resume-sales/);
  expect(text).not.toMatch(/services|reconcile|refund/);
});

it('a cluster with payments names the former cluster for its services, and reconciles', () => {
  expect(stepsOf(true, true).join('\n')).toMatch(/4,.*formerly: \[old\].*7,.*payments reconcile\n/s);
});

it('a cluster with trusted agencies and free lines gets the commands that list them again', () => {
  expect(stepsOf(true, true, ['north']).join('\n')).toMatch(/5,.*railkv sales --free shuttle\n/);
  expect(stepsOf(true, true, ['north']).join('\n')).toMatch(/5,.*railkv sales --trusted-agencies north\n/);
});
