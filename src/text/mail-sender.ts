/** Checks the sender of e-mails, for the settings of the services and for `railkv doctor`. */
import type parseAddresses from 'nodemailer/lib/addressparser';
import { onDemand } from './on-demand.js';

const addressparser = onDemand<typeof parseAddresses>('nodemailer/lib/addressparser');

/** Applies the rule by which nodemailer refuses a sender: it needs an address, and no other part of it may look like one. */
export function senderProblem(text: string): string | undefined {
  const entries = addressparser()(text, { flatten: true });
  return entries.some(({ address }) => address.includes('@')) &&
    entries.every(({ name, address }) => address !== '' || !name.includes('@'))
    ? undefined
    : 'must be the sender of e-mails, with an e-mail address, such as Tickets <tickets@example.com>. Put a name that has an @ in double quotes, and the address in none';
}
