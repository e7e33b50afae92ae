/** How a process of services is set: by the services section of the cluster file, and by options, which come first. */
import { dirname, resolve } from 'node:path';
import { isEverywhere, parseAddress } from '../../../edge/address.js';
import type { ConfiguredServices } from '../../../server/config/services-section.js';
import { addressProblem, queueProblem, servicesSchema } from '../../../server/config/services-section.js';
import type { NotificationsOptions } from '../../../services/main/make-notifications.js';
import type { BankSettings } from '../../../services/main/make-services.js';
import { SERVICE_NAMES, type ServiceName } from '../../../services/main/run-services.js';
import { readTemplates } from '../../../services/main/template-files.js';
import { readTextFile, TextFileError } from '../../../text/text-file.js';
import { UsageError } from '../../usage-error.js';

export interface ServicesValues {
  readonly only?: string;
  readonly clusterId?: string;
  readonly client?: string;
  readonly advertise?: string;
  readonly http?: string;
  readonly fares?: string;
  readonly rules?: string;
  readonly bank?: string;
  readonly bankSecret?: string;
  readonly smtp?: string;
  readonly mailFrom?: string;
  readonly messages?: string;
  readonly queue?: string;
  readonly console?: true;
  readonly sandbox?: true;
}

export interface SetServices {
  readonly only: ReadonlySet<ServiceName>;
  readonly clusterId: string | undefined;
  readonly client: string;
  readonly advertise: string | undefined;
  readonly http: string;
  /** Its own certificate and key, where the file names one. */
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly tariff: { readonly fares: string; readonly rules: string | undefined } | undefined;
  readonly bank: BankSettings | undefined;
  readonly formerly: readonly string[];
  readonly notifications: Omit<NotificationsOptions, 'show'>;
  /** Messages are shown on standard error too. */
  readonly console: boolean;
}

const UNSET: ConfiguredServices = servicesSchema.parse({});

/** @param section of the cluster file, and the path of that @param shippedTexts of messages, a folder of the package
 *  @throws FileError, TextFileError for texts of messages; UsageError for what is wrong, or missing for the services that are to run */
export function settingsOf(
  values: ServicesValues,
  section: ConfiguredServices = UNSET,
  path: string,
  shippedTexts: string,
): SetServices {
  const place: Placed = (named) => named && resolve(dirname(path), named);
  const only = onlyOf(values.only);
  const fares = values.fares ?? place(section.fares);
  if (only.has('orders') && fares === undefined)
    throw new UsageError(
      'orders need fares: what each ticket costs',
      'name a file or a folder of them with --fares (examples/sample-fares shows one), or run other services alone: --only notifications',
    );
  const client = listens('--client', values.client) ?? section.client;
  return {
    only,
    clusterId: values.clusterId ?? section.clusterId,
    client,
    advertise: advertised(client, listens('--advertise', values.advertise) ?? section.advertise),
    http: listens('--http', values.http) ?? section.http,
    cert: place(section.cert),
    key: place(section.key),
    tariff: fares === undefined ? undefined : { fares, rules: values.rules ?? place(section.rules) },
    bank: only.has('orders') || only.has('payments') ? bankOf(values, section, place) : undefined,
    formerly: section.formerly,
    notifications: notificationsOf(values, section, place, shippedTexts),
    console: values.console ?? section.console,
  };
}

function onlyOf(text: string | undefined): ReadonlySet<ServiceName> {
  const names = text?.split(',').map((name) => name.trim()) ?? SERVICE_NAMES;
  const found = SERVICE_NAMES.filter((name) => names.includes(name));
  const unknown = names.find((name) => !SERVICE_NAMES.some((known) => known === name));
  if (unknown === undefined) return new Set(found);
  throw new UsageError(
    `there is no service '${unknown}'`,
    `name some of ${SERVICE_NAMES.join(', ')}, with commas between them`,
  );
}

/** Nodes send buyers there. */
function advertised(client: string, named: string | undefined): string | undefined {
  const isNowhere = (address: string): boolean => isEverywhere(parseAddress(address)?.host ?? '');
  if (named === undefined ? !isNowhere(client) : !isNowhere(named)) return named;
  const port = client.slice(client.lastIndexOf(':') + 1);
  throw new UsageError(
    `${named ?? client} stands for every address of this machine, and no buyer can be sent there`,
    `name the one at which buyers reach it: --advertise HOST:${port}, or advertise under services in the cluster file`,
  );
}

function listens(option: string, address: string | undefined): string | undefined {
  const problem = address === undefined ? undefined : addressProblem(address);
  if (problem === undefined) return address;
  throw new UsageError(`${option} ${problem}`, 'port 0 lets the system pick one');
}

function bankOf(values: ServicesValues, { bank }: ConfiguredServices, place: Placed): BankSettings {
  const address = values.bank ?? bank?.address;
  const secret = values.bankSecret ?? place(bank?.secret);
  if (address === undefined || secret === undefined)
    throw new UsageError(
      `payments need a bank${address === undefined ? '' : ', and its secret'}`,
      'run one that takes no real money, railkv payments sandbox, and name it: --bank http://127.0.0.1:PORT --bank-secret FILE',
    );
  if (!/^https?:\/\//.test(address) || !URL.canParse(address))
    throw new UsageError(`--bank ${address} is no address`, 'write it as http://127.0.0.1:7500');
  return { address: address.replace(/\/+$/, ''), secret: secretIn(secret), webhooks: bank?.webhooks };
}

type Placed = (path: string | undefined) => string | undefined;

function notificationsOf(
  { smtp, mailFrom, messages, queue }: ServicesValues,
  { mail, messages: folder, webhookNetworks, retryPauseMax, queue: configuredQueue }: ConfiguredServices,
  place: Placed,
  shippedTexts: string,
): SetServices['notifications'] {
  const url = smtp ?? mail?.server;
  const from = mailFrom ?? mail?.from;
  if (url !== undefined && from === undefined)
    throw new UsageError(
      '--smtp names who takes mail, and nobody says who it is from',
      'add --mail-from tickets@example.com',
    );
  const problem = queue === undefined ? undefined : queueProblem(queue);
  if (problem !== undefined)
    throw new UsageError(`--queue ${problem}`, 'without --queue, messages need no other server');
  return {
    webhookNetworks,
    pauseMsMax: retryPauseMax,
    queue: queue ?? configuredQueue,
    templates: readTemplates(shippedTexts, messages ?? place(folder)),
    ...(url === undefined || from === undefined ? {} : { mail: { url, from } }),
  };
}

function secretIn(path: string): string {
  try {
    return readTextFile(path).trim();
  } catch (error) {
    if (!(error instanceof TextFileError)) throw error;
    throw new UsageError(error.message, 'name the secret of the bank with --bank-secret FILE');
  }
}
