import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { RailkvError } from '../../../client/index.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { LogTail } from '../../../ops/backup/log/log-tail.js';
import { EXIT } from '../../../proto/exit-codes.js';
import { pb } from '../../../proto/index.js';
import { runWith } from '../../testing/fakes.js';
import { sampleCluster, sampleRoute } from '../../testing/samples.js';

const placement = sampleRoute(0);

describe('railkv snapshot save', () => {
  it('removes the files of a failed save, so that the next attempt can use the folder', async () => {
    const parent = temporaryFolder();
    const directory = join(parent, 'new');
    let begun = false;
    const begin = vi.spyOn(LogTail.prototype, 'begin').mockResolvedValue(new Map());
    onTestFinished(() => begin.mockRestore());
    const ran = await runWith(['snapshot', 'save', directory], {
      cluster: {
        describe: () => Promise.resolve(sampleCluster),
        nodes: async () => sampleCluster.nodes,
        mark: async () => new pb.MarkResponse({ nodes: ['n1'] }),
        routes: () => Promise.resolve([placement]),
        exportReplica: () => ({
          [Symbol.asyncIterator]: () => ({
            next: () => {
              begun = existsSync(join(directory, 'group-0.snapshot'));
              return Promise.reject(new RailkvError('PERMISSION_DENIED', 'only operator may'));
            },
          }),
        }),
      },
    });
    expect(ran.code).toBe(EXIT.refused);
    expect(begun).toBe(true);
    expect(readdirSync(directory)).toEqual([]);
    expect(statSync(directory).mode & 0o777, 'passengers are in it').toBe(0o700);
  });
});
