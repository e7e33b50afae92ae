/**
 * Decides whether a failed SMTP exchange is a permanent failure for an e-mail. A 5xx reply alone does not show that the recipient
 * is at fault, because relays also report a wrong sender, a missing login or a used-up quota in reply to RCPT TO or DATA. Those
 * failures end when an operator corrects the cause. A failure is therefore permanent only if its enhanced status code says that
 * the recipient is invalid.
 */
import type { NodemailerError } from 'nodemailer';
import { describe } from '../../../env/describe.js';
import type { MailFailure } from '../notifications/mail-channel.js';

/** The codes for an unknown, malformed, moved or disabled mailbox, and for a domain without mail (RFC 3463 and RFC 7505). */
const BAD_RECIPIENT = /^5\d\d[ -]#?5\.(1\.(1|2|3|6|10)|2\.1)(?!\d)/;
/** The other codes about the state of one mailbox, such as a full one. */
const ABOUT_MAILBOX = /^\d{3}[ -]#?\d\.2\.\d/;

const isAboutMail = ({ command }: NodemailerError): boolean => command === 'RCPT TO' || command === 'DATA';

interface Login {
  readonly user: string;
  readonly pass: string;
}

export function mailFailureOf(thrown: unknown, to: string, login: Login | undefined): MailFailure {
  const error = thrown as NodemailerError;
  const { response = '', permanent } = error;
  // nodemailer itself has rejected the recipient, without asking the server.
  if (error.command === 'API' && error.rejected?.length)
    return { why: 'the address is malformed', final: true };
  const why = withoutAddresses(withoutPassword(reasonOf(error), login), to).replace(/\s+/g, ' ');
  if (isAboutMail(error) && BAD_RECIPIENT.test(response)) return { why, final: true };
  if (isAboutMail(error) && (permanent !== true || ABOUT_MAILBOX.test(response))) return { why };
  return { why, serverFault: why };
}

/**
 * Masks the recipient, because a failure is logged and stored with the order, where erasing the buyer does not reach it. A reply
 * may quote the address in another form, such as with the domain in ASCII, or only its local part in brackets or quotes.
 */
function withoutAddresses(text: string, to: string): string {
  const localPart = to.slice(0, to.lastIndexOf('@')).toLowerCase();
  return text
    .replaceAll(to, 'ADDRESS')
    .replace(/[^\s<>]+/g, (word) => (word.includes('@') ? 'ADDRESS' : word))
    .replace(/(?<=[<"'])[^\s<>"']+(?=[>"'])/g, (word) =>
      word.toLowerCase() === localPart ? 'ADDRESS' : word,
    );
}

/** Whether the server turned the connection away before it saw the e-mail, as servers do when a client has too many connections. */
export function isCrowded(thrown: unknown): boolean {
  const error = thrown as NodemailerError;
  if (error.responseCode === 421) return !isAboutMail(error);
  // The pool reports a connection that was closed without a greeting in this way.
  return error.code === 'ECONNECTION' && error.command === undefined;
}

function reasonOf(error: NodemailerError): string {
  if (error.command === 'STARTTLS')
    return `the mail server did not start TLS, so nothing was sent to it: ${error.response ?? describe(error)}`;
  return error.response === undefined
    ? describe(error)
    : `the mail server replied to ${error.command === 'CONN' ? 'the connection' : error.command} with ${error.response}`;
}

/** Some servers quote a command that they reject, and AUTH carries the password in base64. */
function withoutPassword(text: string, login: Login | undefined): string {
  if (!login?.pass) return text;
  const base64 = (plain: string): string => Buffer.from(plain).toString('base64');
  const forms = [base64(`\0${login.user}\0${login.pass}`), base64(login.pass), login.pass];
  return forms.reduce((rest, form) => rest.replaceAll(form, '***'), text);
}
