/** A deployment: a cluster's configuration together with the machine of each process, and the listeners that follow from them. */
import { isLoopback, isWildcardHost, parseAddress } from '../../../edge/address.js';
import type { ConfiguredNode } from '../../../server/config/store-config.js';
import type { ClusterConfig } from '../../config/cluster-config.js';
import type { Path } from '../../config/config-document.js';
import type { DeploySection } from './deploy-section.js';

export type Settings = Record<string, unknown>;

export interface Deployment {
  /** The cluster file, completed with the settings that `railkv deploy` chooses. */
  readonly config: ClusterConfig;
  /** The same settings before parsing, so that a machine's cluster file keeps the written units and omits the defaults. */
  readonly written: Readonly<Settings>;
  readonly processes: DeploySection;
  /** The directory against which the file's paths are resolved. */
  readonly base: string;
}

export interface Listener {
  readonly machine: string;
  readonly host: string;
  readonly port: number;
  /** The key that sets the address. */
  readonly key: Path;
  readonly serves: string;
  /** The callers for which the port must be open. */
  readonly from: string;
  /** Whether railkv's processes dial exactly this address, which therefore cannot be a wildcard. */
  readonly isDialled: boolean;
}

export const machineOf = (node: ConfiguredNode): string => node.labels['host'] ?? '';

export const hostOf = (address: string): string => parseAddress(address)?.host ?? '';

/** Whether the host identifies one machine of a network, which loopback and wildcard addresses do not. */
export const isSpecific = (host: string): boolean => !isLoopback(host) && !isWildcardHost(host);

export function machinesOf({ config, processes }: Deployment): string[] {
  const { services, gateways, bank, timetable, snapshots, archive, backup } = processes;
  const others = [...services, ...gateways, bank, timetable, snapshots, archive, backup];
  return [...new Set([...config.nodes.map(machineOf), ...others.flatMap((each) => each?.host ?? [])])];
}

/** Returns the end of the unit's name for a machine's service process or gateway: nothing for the first, and then `-2`, `-3`. */
export function suffixOf(list: readonly { readonly host: string }[], at: number): string {
  const earlier = list.slice(0, at).filter(({ host }) => host === list[at]?.host).length;
  return earlier === 0 ? '' : `-${earlier + 1}`;
}

export function listenersOf({ config, processes: { services, gateways, bank } }: Deployment): Listener[] {
  const found: Listener[] = [];
  const add = (
    machine: string,
    key: Path,
    address: string | undefined,
    serves: string,
    from: string,
    isDialled = false,
  ): void => {
    const parsed = parseAddress(address ?? '');
    if (parsed !== undefined) found.push({ machine, ...parsed, key, serves, from, isDialled });
  };
  for (const [at, node] of config.nodes.entries()) {
    const machine = machineOf(node);
    add(machine, ['nodes', at, 'peer'], node.peer, `${node.id} Raft`, 'nodes', true);
    add(
      machine,
      ['nodes', at, 'client'],
      node.client,
      `${node.id} clients`,
      'all machines, operators, applications',
      true,
    );
    add(machine, ['nodes', at, 'http'], node.http, `${node.id} metrics`, 'monitoring');
  }
  const hasBank = config.services?.bank !== undefined;
  const payments = config.services?.payments;
  const webhookSender = hasBank ? 'the bank' : payments?.listen === undefined && 'the proxy for webhooks';
  for (const [at, { host, client, http }] of services.entries()) {
    add(
      host,
      ['deploy', 'services', at, 'client'],
      client,
      'orders',
      'gateways, operators, applications',
      true,
    );
    add(
      host,
      ['deploy', 'services', at, 'http'],
      http,
      'webhooks, metrics',
      webhookSender ? `${webhookSender}, monitoring` : 'monitoring',
      hasBank,
    );
    if (services.findIndex((each) => each.host === host) === at)
      add(host, ['services', 'payments', 'listen'], payments?.listen, 'webhooks', 'the payment provider');
  }
  for (const [at, { host, shop, console, staff, http }] of gateways.entries()) {
    add(host, ['deploy', 'gateways', at, 'shop'], shop, 'shop', 'the internet or its proxy');
    add(host, ['deploy', 'gateways', at, 'console'], console, 'console', 'operators');
    add(host, ['deploy', 'gateways', at, 'staff'], staff, 'staff site', "the staff's devices");
    add(host, ['deploy', 'gateways', at, 'http'], http, 'gateway metrics', 'monitoring');
  }
  if (bank !== undefined)
    add(bank.host, ['deploy', 'bank', 'listen'], bank.listen, 'sandbox bank', 'services, buyers', true);
  return found;
}
