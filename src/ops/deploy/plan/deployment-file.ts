/** Reads the cluster file of a deployment, completes it with the settings that `railkv deploy` chooses, and validates it. */
import { dirname, join, resolve } from 'node:path';
import { readTextFile, TextFileError } from '../../../text/text-file.js';
import { UsageError } from '../../../text/usage-error.js';
import { clusterConfigOf } from '../../config/cluster-config.js';
import { ConfigDocument, type Finding } from '../../config/config-document.js';
import { ConfigError } from '../../config/config-error.js';
import { PLACES } from '../machine-manifest.js';
import { type DeploySection, deployFileSchema } from './deploy-section.js';
import type { Deployment, Settings } from './deployment.js';
import { type CheckContext, deploymentChecks } from './deployment-checks.js';
import { SECRETS } from './generated-secrets.js';

/** The keys whose values `railkv deploy` chooses, each with the reason why the file must not set it. */
const CHOSEN: readonly (readonly [keys: readonly string[], because: string])[] = [
  [['insecure', 'security'], 'railkv deploy always sets up TLS and tokens, with certificates that it issues'],
  [['dataDirectory'], `the units keep the data in ${PLACES.data}, where you can mount a disk`],
  [
    ['services.client', 'services.advertise', 'services.http'],
    'each service process has its addresses in deploy.services',
  ],
  [['web.shop', 'web.console', 'web.staff', 'web.http'], 'each gateway has its addresses in deploy.gateways'],
  [
    ['services.cert', 'services.key', 'web.shopCert', 'web.consoleCert'],
    'railkv deploy issues a certificate for each process',
  ],
  [
    ['services.clusterId'],
    'railkv deploy records the id; to take over an existing cluster, pass its id with --adopt',
  ],
];

const tls = (use: 'peer' | 'client'): Settings => ({
  ca: `certs/${use}-ca.crt`,
  cert: `certs/{node}.${use}.crt`,
  key: `certs/{node}.${use}.key`,
});

/** The sandbox bank accepts this many addresses for the webhooks of one payment. */
const WEBHOOKS_MAX = 8;

/** @throws UsageError that lists every problem with its line and column */
export function readDeployment(path: string, context: CheckContext): Deployment {
  try {
    const document = new ConfigDocument(readTextFile(path), path);
    const { deploy: processes, services, web, ...rest } = document.parse(deployFileSchema, document.data);
    document.refuse(chosenKeysIn(document, processes));
    const written = {
      ...rest,
      security: { peer: tls('peer'), client: tls('client'), tokens: 'certs/token.pub' },
      dataDirectory: PLACES.data,
      services: processes.services.length === 0 ? services : completeServices(services, processes, context),
      web: processes.gateways.length === 0 ? web : completeWeb(web, context),
    };
    const deployment = {
      config: clusterConfigOf(document, written),
      written,
      processes,
      base: dirname(resolve(path)),
    };
    document.refuse(deploymentChecks(deployment, context));
    return deployment;
  } catch (error) {
    if (error instanceof TextFileError)
      throw new UsageError(
        error.message,
        'pass the cluster file with --config PATH; docs/deploy.md has an example',
      );
    if (error instanceof ConfigError)
      throw new UsageError(error.message, `correct ${path}; nothing was written`);
    throw error;
  }
}

function chosenKeysIn(document: ConfigDocument, { bank }: DeploySection): Finding[] {
  const chosen =
    bank === undefined ? CHOSEN : [...CHOSEN, [['services.bank'], 'deploy.bank runs the bank'] as const];
  return chosen.flatMap(([keys, because]) =>
    keys
      .map((key) => key.split('.'))
      .filter((path) => document.has(path))
      .map((path): Finding => ({ path, at: 'key', message: `must be removed, because ${because}` })),
  );
}

/** An adopted cluster gets no generated passenger secret, because it may have one already, which its file must then name. */
function completeServices(
  written: Settings | undefined,
  { services, bank }: DeploySection,
  { authority, isAdopted }: CheckContext,
): Settings {
  return {
    barcodeKeyFrom: join(authority, SECRETS.barcode),
    ...(!isAdopted && { passengerKeyFrom: join(authority, SECRETS.passenger) }),
    ...(bank && {
      bank: {
        address: `http://${bank.listen}`,
        secret: join(authority, SECRETS.bank),
        webhooks: services.slice(0, WEBHOOKS_MAX).map(({ http }) => `http://${http}/webhooks/sandbox`),
      },
    }),
    ...written,
  };
}

/** An adopted cluster must name its name key, because a new one would cut every buyer off from their orders. */
function completeWeb(written: Settings | undefined, { authority, isAdopted }: CheckContext): Settings {
  return {
    sessionKeys: join(authority, SECRETS.session),
    ...(written?.['oidc'] !== undefined && !isAdopted && { nameKey: join(authority, SECRETS.name) }),
    ...written,
  };
}
