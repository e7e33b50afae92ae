/** Resolves the settings of the notification service: its mail server, its queue and its message templates. */

import {
  type ConfiguredServices,
  mailServerProblem,
  queueProblem,
  senderProblem,
} from '../../../railway/config/services-section.js';
import type { NotificationsOptions } from '../../../railway/services/main/make-notifications.js';
import { readTemplates } from '../../../railway/services/main/template-files.js';
import { UsageError } from '../../../text/usage-error.js';
import { readSecret, type SecretSources } from '../secret-source.js';

export interface NotificationValues {
  readonly smtp?: string;
  readonly smtpPasswordFrom?: string;
  readonly mailFrom?: string;
  readonly messages?: string;
  readonly queue?: string;
  readonly queuePasswordFrom?: string;
}

interface Dependencies extends Required<SecretSources> {
  /** The package's folder of built-in message templates. */
  readonly shippedTexts: string;
  /** False if this process does not run the notification service. It then reads no password. */
  readonly sends: boolean;
}

/** @throws UsageError, FileError or TextFileError */
export function notificationsOf(
  values: NotificationValues,
  section: ConfiguredServices,
  dependencies: Dependencies,
): Omit<NotificationsOptions, 'show'> {
  const { place, shippedTexts } = dependencies;
  const mail = mailOf(values, section, dependencies);
  check(
    '--queue',
    values.queue,
    queueProblem,
    'correct the URL, or leave --queue out: notifications work without a queue',
  );
  const queue = { option: values.queue, configured: section.queue };
  const source = { option: values.queuePasswordFrom, configured: section.queuePasswordFrom };
  return {
    webhookNetworks: section.webhookNetworks,
    pauseMsMax: section.retryPauseMax,
    queue: values.queue ?? section.queue,
    queuePassword: passwordOf(QUEUE, queue, source, dependencies),
    templates: readTemplates(shippedTexts, values.messages ?? (section.messages && place(section.messages))),
    ...(mail && { mail }),
  };
}

function mailOf(
  { smtp, smtpPasswordFrom, mailFrom }: NotificationValues,
  { mail }: ConfiguredServices,
  dependencies: Dependencies,
): NotificationsOptions['mail'] {
  check('--smtp', smtp, mailServerProblem, 'see docs/notifications.md, "The mail server"');
  check('--mail-from', mailFrom, senderProblem, 'write it as tickets@example.com');
  const url = smtp ?? mail?.server;
  const from = mailFrom ?? mail?.from;
  const source = { option: smtpPasswordFrom, configured: mail?.passwordFrom };
  const password = passwordOf(MAIL, { option: smtp, configured: mail?.server }, source, dependencies);
  if (url === undefined) return undefined;
  if (from === undefined)
    throw new UsageError(
      '--smtp is set, but the sender address is missing',
      'add --mail-from tickets@example.com',
    );
  if (password !== undefined && new URL(url).username === '')
    throw new UsageError(
      'the mail server has a password, but its address has no user name',
      'write the address as smtps://NAME@mail.example.com',
    );
  return { url, from, password, connections: mail?.connections };
}

function check(
  option: string,
  value: string | undefined,
  problemOf: (text: string) => string | undefined,
  next: string,
): void {
  const problem = value === undefined ? undefined : problemOf(value);
  if (problem !== undefined) throw new UsageError(`${option} ${problem}`, next);
}

/** The values of one setting on the command line and in the cluster file. */
interface Setting {
  readonly option: string | undefined;
  readonly configured: string | undefined;
}

const MAIL = { server: '--smtp', option: '--smtp-password-from', key: 'services.mail.passwordFrom' };
const QUEUE = { server: '--queue', option: '--queue-password-from', key: 'services.queuePasswordFrom' };

/**
 * Reads a server's password. If the command line names a different server than the cluster file, the password from the cluster
 * file is not used, so that it is never sent to the wrong server.
 */
function passwordOf(
  names: typeof MAIL,
  server: Setting,
  source: Setting,
  { env, place, sends }: Dependencies,
): string | undefined {
  const address = server.option ?? server.configured;
  const isOverridden = server.configured !== undefined && address !== server.configured;
  const from = source.option ?? (isOverridden ? undefined : source.configured);
  if (from === undefined || !sends) return undefined;
  const name = source.option === undefined ? names.key : names.option;
  if (address === undefined)
    throw new UsageError(
      `${name} is set, but the address of the server that it applies to is missing`,
      `add ${names.server} URL, or remove it`,
    );
  if (/^\w+:\/\/[^/?:]*:[^/?]+@/.test(address))
    throw new UsageError(
      `${name} is set, but the server's address has a password too`,
      'remove the password from the address',
    );
  return readSecret(from, name, { env, ...(source.option === undefined && { place }) });
}
