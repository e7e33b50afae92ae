/** Runs suites on an insecure cluster with a brand and the default rate limits. Tickets come first, because they count the e-mails. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from 'vitest';
import { temporaryFolder } from '../../src/env/testing/temporary-folder.js';
import { freePorts } from '../cluster/node-processes.js';
import { shareCluster } from './shared-cluster.js';

const LOGO =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 48 32"><path fill="#00704a" d="M2 22 14 6h32l-6 7H18l-7 9zm14 4 6-8h14l-6 8z"/></svg>';

let folder: string;

shareCluster(async () => {
  folder = temporaryFolder();
  writeFileSync(join(folder, 'logo.svg'), LOGO);
  const brand = {
    name: { en: 'Coast Rail', zh: '海岸铁路' },
    logo: join(folder, 'logo.svg'),
    colors: { primary: '#00704a', accent: '#ffd166' },
    links: {
      help: 'mailto:help@railway.example',
      terms: 'https://railway.example/terms',
      privacy: 'https://railway.example/privacy',
    },
  };
  const [shop] = (await freePorts(1)).map((port) => `127.0.0.1:${port}`);
  return { web: { shop, publicUrl: `http://${shop}`, limits: {} }, yaml: `brand: ${JSON.stringify(brand)}` };
});

describe('tickets', async () => void (await import('./ticket.suite.js')));
describe('docs/http.md', async () => void (await import('./http-manual.suite.js')));
