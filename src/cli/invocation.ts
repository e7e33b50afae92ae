/**
 * Runs one command: parses the common options, connects to the cluster on first use, prints the result or the error, sets the
 * exit code and closes the connection.
 */
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { RailkvClient } from '../client/index.js';
import { findCa, findSecurity } from '../ops/launch/security.js';
import { findSeeds } from '../ops/launch/seeds.js';
import { EXIT, type ExitCode } from '../proto/exit-codes.js';
import { checkTimezone } from '../text/dates.js';
import { dateIn } from '../text/time-zones.js';
import { UsageError } from '../text/usage-error.js';
import { addressMapOf } from './address-map.js';
import { RailwayZoneOption, shownZone } from './default-zone.js';
import { withAdviceIfEmpty } from './empty-store.js';
import type { CliHost } from './host.js';
import { type CliCommand, type CommonFlags, timeoutMs } from './options.js';
import { type Colours, coloursFor } from './output/colour.js';
import { errorReportOf, orderJsonOf, renderError, renderErrorJson, renderNext } from './output/errors.js';
import { type Json, renderJson } from './output/json.js';
import { NEXT_STEPS } from './output/next-steps.js';
import { callerOption, pasteable, withTypedOrder } from './output/pasteable.js';
import { OutputLost, type Terminal } from './terminal.js';

/** The result of a command, in both text and JSON form. */
export interface Result {
  /** The text output, ending with a line break. Bytes are written unchanged. */
  readonly human: string | Uint8Array;
  /** Remarks printed to standard error after the text output, such as the number of rows or a warning that some are missing. */
  readonly aside?: string;
  /** The suggested next step, printed last to standard error. */
  readonly next?: string;
  /** Undefined when the command has already printed its own JSON output, one document per line. */
  readonly json: Json | undefined;
  readonly exitCode?: ExitCode;
  /** Set if an earlier request with the same id has made the change. The JSON document and a remark then say so. */
  readonly replayed?: true | undefined;
}

export interface Invocation {
  readonly host: CliHost;
  readonly terminal: Terminal;
  /** Colours for standard output. */
  readonly colours: Colours;
  /** Colours for standard error. */
  readonly asideColours: Colours;
  readonly json: boolean;
  /** The zone that the user has named, or UTC. With `railwayZoneOption`, it becomes that of the trains once `client` has returned. */
  readonly timezone: string;
  /** Whether --timezone or RAILKV_TIMEZONE is set. If not, relative dates use the time zone of the trains. */
  readonly isZoneNamed: boolean;
  /** The date now, in `timezone`. */
  readonly today: string;
  readonly caller: string;
  /** The value of --timeout as SDK call options. Commands spread this object into the options of their SDK calls. */
  readonly call: { readonly timeoutMs?: number };
  client(): Promise<RailkvClient>;
  /** Whether `client` connects with TLS. */
  usesTls(): boolean;
  /** Prints a remark to standard error, unless the output format is JSON. */
  note(text: string): void;
  /** Adds this command's cluster, caller and buyer options to every railkv command that `text` suggests. */
  pasteable(text: string): string;
}

/**
 * Runs a command's work and prints its result or error.
 * @param changes Whether the command may change the cluster. Only then can its outcome be unknown.
 * @param ending Receives the exit code before the output is written, because the process exits early if the output pipe is
 *   closed.
 */
export async function invoke(
  host: CliHost,
  command: CliCommand,
  changes: boolean,
  work: (invocation: Invocation) => Promise<Result>,
  ending: (code: ExitCode) => void,
): Promise<void> {
  const options = command.opts();
  const { terminal } = host;
  const json = options.output === 'json';
  let connected: Promise<RailkvClient> | undefined;
  const suggested = (text: string): string => pasteable(text, command);
  const note = (text: string): void => {
    if (!json) terminal.err(suggested(text));
  };
  const asideColours = coloursFor(terminal.errIsTty, terminal.env);
  const reportError = async (error: unknown): Promise<void> => {
    const found = await withAdviceIfEmpty(errorReportOf(error, changes), connected);
    const { next } = found;
    const isFixed = Object.values(NEXT_STEPS).some((fixed) => fixed === next);
    const errorReport = {
      ...found,
      ...(json && { order: await orderJsonOf(error, terminal.now()) }),
      next: next && suggested(isFixed ? withTypedOrder(next, command) : next),
    };
    ending(errorReport.exitCode);
    if (json && !(error instanceof OutputLost)) terminal.out(renderErrorJson(errorReport));
    else terminal.err(renderError(errorReport, asideColours));
  };
  try {
    if (host.garbled !== undefined)
      throw new UsageError(
        `'${host.garbled}' on the command line is not UTF-8`,
        'encode it in UTF-8: invalid bytes all become one replacement character, so different names would be confused',
      );
    const named = options.timezone ?? terminal.env['RAILKV_TIMEZONE'];
    let timezone = checkTimezone(named ?? 'UTC');
    const timeout = timeoutMs(options.timeout);
    const caller = callerOf(command, host);
    const readsZone =
      named === undefined && command.options.some((each) => each instanceof RailwayZoneOption);
    let zoneRead: Promise<string | undefined> | undefined;
    const result = await work({
      host,
      terminal,
      colours: coloursFor(terminal.outIsTty, terminal.env),
      asideColours,
      json,
      get timezone() {
        return timezone;
      },
      isZoneNamed: named !== undefined,
      get today() {
        return dateIn(timezone, terminal.now());
      },
      caller,
      call: timeout === undefined ? {} : { timeoutMs: timeout },
      async client() {
        connected ??= connect(host, options, caller, timeout).catch((error: unknown) => {
          connected = undefined; // A long-running command tries again.
          throw error;
        });
        const client = await connected;
        if (readsZone) zoneRead ??= shownZone(client);
        timezone = (await zoneRead) ?? timezone;
        return client;
      },
      usesTls() {
        const { ca, cert, key, token, cluster, config } = options;
        return findCa({ ca, cert, key, token, cluster, config, env: terminal.env }) !== undefined;
      },
      note,
      pasteable: suggested,
    });
    ending(result.exitCode ?? EXIT.ok);
    const { human, replayed } = result;
    if (!json) terminal.out(human);
    else if (result.json !== undefined)
      terminal.out(renderJson(replayed ? { ...(result.json as object), replayed } : result.json));
    if (replayed) note('replayed: an earlier request has already done this, so nothing was changed now\n');
    if (result.aside !== undefined) note(result.aside);
    if (result.next !== undefined) note(renderNext(result.next, asideColours));
  } catch (error) {
    await reportError(error);
  } finally {
    await connected?.then(
      (client) => client.close(),
      () => {}, // the connection failed, which has been reported
    );
  }
}

function callerOf(command: CommandUnknownOpts, { terminal, defaultCaller }: CliHost): string {
  const option = callerOption(command);
  const named = option && command.getOptionValue(option.attributeName());
  const fromEnv = terminal.env['RAILKV_CALLER'];
  const caller = typeof named === 'string' ? named : fromEnv || defaultCaller();
  if (caller === '')
    throw new UsageError('the caller name is empty', 'pass --as CALLER, or set RAILKV_CALLER');
  return caller;
}

async function connect(
  host: CliHost,
  options: CommonFlags,
  caller: string,
  timeout: number | undefined,
): Promise<RailkvClient> {
  const { cluster, config, ca, cert, key, token } = options;
  const { env } = host.terminal;
  const seeds = findSeeds({ cluster, config, env });
  const security = findSecurity({ ca, cert, key, token, cluster, config, env });
  const addressMap = addressMapOf(env);
  return host.connect({
    seeds,
    caller,
    ...(Object.keys(addressMap).length > 0 && { addressMap }),
    ...security,
    ...(security.files && {
      onReloadError: ({ message }) => host.terminal.err(`warning: ${message}\n`),
    }),
    ...(timeout === undefined ? {} : { readTimeoutMs: timeout, commandTimeoutMs: timeout }),
  });
}
