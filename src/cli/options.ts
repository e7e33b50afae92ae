/** Options that many commands have, declared once so that they read and mean the same everywhere. */

import {
  type Command,
  type CommandUnknownOpts,
  Option,
  type OptionValues,
} from '@commander-js/extra-typings';
import type { ReadLevel } from '../client/index.js';
import { UsageError } from '../text/usage-error.js';
import { parseDurationFlag } from './dates.js';
import { RailwayZoneOption } from './default-zone.js';

const COMMON = 'Common options:';

/** The parsed options of an option group, or of the command that a function returns. */
export type OptionsOf<Declare extends (...args: never) => { opts(): unknown }> = Readonly<
  ReturnType<ReturnType<Declare>['opts']>
>;

/**
 * Lets `declare` add its options to any command. The resulting command has the types of its earlier options and of the added ones.
 * The assertion is needed because the compiler cannot see that `declare` returns the command that it was given.
 */
export function optionGroup<Added extends OptionValues, Rest extends unknown[]>(
  declare: (command: Command, ...rest: Rest) => Command<[], Added>,
) {
  type Extend = <Args extends unknown[], Earlier extends OptionValues>(
    command: Command<Args, Earlier>,
    ...rest: Rest
  ) => Command<Args, Earlier & Added>;
  return declare as Extend & typeof declare;
}

/** The options that `invoke` reads itself, if the command has them. */
export type CommonFlags = Partial<
  OptionsOf<typeof csvOutputOption> & OptionsOf<typeof connectionOptions> & OptionsOf<typeof timezoneOption>
>;

/** A command with any options, as long as those that share the name of a common option also share its type. */
export type CliCommand = { opts(): CommonFlags & OptionValues } & CommandUnknownOpts;

/**
 * Keeps a value such as `<node,...>` as one string, as commander does. Without a parser, the inferred type would be an array,
 * because extra-typings takes every `...` for a variadic option.
 */
export const commaList = (text: string): string => text;

const formatOption = () =>
  new Option('-o, --output <format>', 'output format').default('table').helpGroup(COMMON);

/** Adds `--output`. */
export const outputOption = optionGroup((command: Command) =>
  command.addOption(formatOption().choices(['table', 'json'])),
);

/** Adds `--output` with the further choice `csv`. */
export const csvOutputOption = optionGroup((command: Command) =>
  command.addOption(formatOption().choices(['table', 'json', 'csv'])),
);

/** Adds the options for the cluster's address, the caller's identity and the timeout. Commands read the caller from `Invocation`. */
export const connectionOptions = optionGroup((command: Command, callerFlags: string = '--as <caller>') =>
  securityOptions(
    command
      .optionsGroup(COMMON)
      .option(
        '--cluster <host:port,...>',
        'client addresses of the cluster; one reachable node is enough (env RAILKV_CLUSTER)',
        commaList,
      )
      .option('--config <file>', 'read the addresses from this cluster file (default: cluster.yaml here)')
      // The type of an option is inferred from a literal.
      .option(
        callerFlags as '--as <caller>',
        'caller name, which owns the orders (env RAILKV_CALLER; default: your user name)',
      )
      .option('--timeout <duration>', 'total timeout, including retries, such as 500ms or 30s'),
  ).optionsGroup(''),
);

/**
 * Adds the connection options and `--output`.
 * @param callerFlags Overridden by `timetable import`, where `--as` has another meaning.
 */
export const clusterOptions = optionGroup((command: Command, callerFlags?: string) =>
  outputOption(connectionOptions(command, callerFlags)),
);

/** Adds the credential options, which are needed if the cluster file has a `security` section. */
export const securityOptions = optionGroup((command: Command) =>
  command
    .option('--ca <file>', "the cluster's CA for clients (env RAILKV_CA; default: that of the cluster file)")
    .option('--cert <file>', 'client certificate from railkv cert client (env RAILKV_CERT)')
    .option('--key <file>', 'private key of --cert (env RAILKV_KEY; default: .key instead of .crt)')
    .option('--token <file>', 'file with a token from railkv cert token (env RAILKV_TOKEN)'),
);

export const railwayZoneOption = optionGroup((command: Command) =>
  command.addOption(new RailwayZoneOption().helpGroup(COMMON)),
);

export const timezoneOption = optionGroup((command: Command) =>
  command.addOption(
    new Option(
      '--timezone <zone>',
      'time zone of relative dates such as "today" (env RAILKV_TIMEZONE; default: that of the trains)',
    ).helpGroup(COMMON),
  ),
);

export const readOption = optionGroup((command: Command, standard: string) =>
  command.addOption(
    new Option(
      '--read <level>',
      `read consistency: stale (any replica), session (not older than anything this command has seen), linearizable (includes every acknowledged write); default ${standard}`,
    ).choices(['stale', 'session', 'linearizable']),
  ),
);

export const readOf = ({ read }: OptionsOf<typeof readOption>): { read?: ReadLevel } =>
  read === undefined ? {} : { read };

/** Adds `--buyer`, with which a seller acts on behalf of a buyer. */
export const buyerOption = optionGroup((command: Command) =>
  command.option(
    '--buyer <caller>',
    'for sellers: act on behalf of this buyer, who owns the order; the audit log records the seller',
  ),
);

/** Converts `--buyer` to SDK call options. The result is empty if the flag was not given. */
export const buyerOf = ({ buyer }: OptionsOf<typeof buyerOption>): { readonly buyer?: string } =>
  buyer === undefined ? {} : { buyer };

/** Converts `--request-id` to SDK call options. The result is empty if the flag was not given. */
export const requestIdOf = ({
  requestId,
}: OptionsOf<typeof requestIdOption>): { readonly requestId?: string } =>
  requestId === undefined ? {} : { requestId };

export const requestIdOption = optionGroup((command: Command) =>
  command.option(
    '--request-id <id>',
    'idempotency key: for 24 hours, a request that is repeated with the same id is applied at most once',
  ),
);

/** Parses `--timeout` into milliseconds. Undefined means the SDK's default. */
export function timeoutMs(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const ms = parseDurationFlag(text);
  if (ms === 0)
    throw new UsageError('--timeout must be greater than 0', 'give a duration, such as --timeout 5s');
  return ms;
}

/** @throws UsageError unless `text` is a whole number from `min` to `max`. */
export function parseCount(text: string, name: string, min: number, max: number): number {
  const value = Number(text);
  if (!/^\d{1,15}$/.test(text) || value < min || value > max) {
    throw new UsageError(
      `${name} '${text}' is not a whole number from ${min} to ${max}`,
      `give ${name} a value in that range`,
    );
  }
  return value;
}

/** Parses an option that can be repeated. */
export const collect = (value: string, before: readonly string[] = []): string[] => [...before, value];
