/** Shuts a simulated cluster down when the test that created it has ended, or else when its file has, so that no test needs a hook for that. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { beforeAll, onTestFinished, TestRunner } from 'vitest';
import type { Cluster } from './sim/cluster.js';

/** `Cluster` publishes each instance here. Importing it would load the whole node into every test. */
const CREATED = 'railkv-tests:cluster';

beforeAll(() => {
  const ofFile: (() => void)[] = [];
  const see = (cluster: unknown): void => {
    // The reference is weak, because one test may run many seeds.
    const reference = new WeakRef(cluster as Cluster);
    const shutDown = (): void => reference.deref()?.shutDown();
    if (TestRunner.getCurrentTest() === undefined) ofFile.push(shutDown);
    else onTestFinished(shutDown);
  };
  subscribe(CREATED, see);
  return () => {
    unsubscribe(CREATED, see);
    for (const shutDown of ofFile) shutDown();
  };
});
