import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { until } from '../../../test/until.js';
import { temporaryFolder } from '../../env/testing/temporary-folder.js';
import type { ClusterFile } from './cluster-file.js';
import { addressOptions, WebSidecar } from './web-sidecar.js';

describe("the gateway's addresses", () => {
  const optionsOf = async (client: string, busy: string, web?: object): Promise<string> => {
    const file = { config: { nodes: [{ client }], web } } as unknown as ClusterFile;
    const options = await addressOptions({
      file,
      isFree: async (address) => address !== busy,
      freePort: async () => 9,
    });
    return options.join(' ');
  };

  it('are the defaults, except for a port that is in use', async () => {
    expect(await optionsOf('127.0.0.1:7201', '')).toBe('--staff 127.0.0.1:7503');
    expect(await optionsOf('127.0.0.1:7201', '127.0.0.1:7500')).toBe(
      '--shop 127.0.0.1:9 --staff 127.0.0.1:7503',
    );
  });

  it('are free ports if the nodes have other ports, unless the cluster file decides', async () => {
    expect(await optionsOf('127.0.0.1:8201', '')).toBe(
      '--shop 127.0.0.1:9 --console 127.0.0.1:9 --http 127.0.0.1:9 --staff 127.0.0.1:9',
    );
    const web = { publicUrl: 'http://localhost:8080', console: '127.0.0.1:8501', staff: '127.0.0.1:8503' };
    expect(await optionsOf('127.0.0.1:8201', '', web)).toBe('--http 127.0.0.1:9');
  });
});

/** @param program Runs in place of `railkv web`. */
function sidecarOf(program: string) {
  const directory = temporaryFolder();
  const main = join(directory, 'main.js');
  writeFileSync(main, program);
  const said: string[] = [];
  const sidecar = new WebSidecar({
    file: {
      path: '',
      config: { nodes: [] },
      places: { data: join(directory, 'data'), logOf: () => join(directory, 'log') },
    } as unknown as ClusterFile,
    main,
    isFree: async () => true,
    freePort: async () => 9,
    wait: (ms) => sleep(ms > 1_000 ? 300_000 : 1, undefined, { ref: false }),
    print: (text) => said.push(text),
  });
  onTestFinished(() => sidecar.stop());
  return { sidecar, said };
}

it('reports why the gateway could not start', async () => {
  const { sidecar, said } = sidecarOf(`console.error('error: the port is in use'); process.exitCode = 4;`);
  expect(await sidecar.start()).toEqual({ failure: 'the port is in use' });
  expect(said).toEqual([]);
});

it('reports the URLs, and restarts a gateway that exits later', async () => {
  const { sidecar, said } = sidecarOf(
    `console.error('ready: shop http://s/ console http://c/ metrics http://m staff http://t/');`,
  );
  expect(await sidecar.start()).toEqual({ shop: 'http://s/', console: 'http://c/', staff: 'http://t/' });
  await until(() => said.length >= 2);
  expect(said.join('')).toMatch(/^the web gateway exited with code 0; .*\nthe web gateway was restarted/);
});
