import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

it("keeps the main thread's young generation, and does not pass its size on to a worker thread", () => {
  const module = new URL('../../../dist/src/server/main/garbage-collector.js', import.meta.url);
  const printLimit = "console.log(String(require('node:v8').getHeapStatistics().heap_size_limit / 2 ** 20))";
  const script = `import('${module.href}').then(({ tuneGarbageCollector }) => {
    tuneGarbageCollector();
    ${printLimit};
    const options = { eval: true, resourceLimits: { maxYoungGenerationSizeMb: 24 } };
    new (require('node:worker_threads').Worker)(${JSON.stringify(printLimit)}, options);
  })`;
  const flags = ['--max-old-space-size=200', '--max-semi-space-size=32'];
  const output = execFileSync(process.execPath, [...flags, '-e', script], { encoding: 'utf8' });
  expect(output.match(/^\d+$/gm)).toEqual([`${200 + 3 * 32}`, `${200 + 24}`]);
});
