/** The schemas of a buyer's contact details. */
import { z } from 'zod';
import { about, name, named, text, time } from './fields.js';

export const contactRequest = named(
  'ContactRequest',
  'A change of the contact details. An omitted field keeps its value.',
  z.strictObject({
    email: about(
      z.string().min(1).max(254).nullable(),
      'The e-mail address, or null to remove it.',
      'alice@example.com',
    ).optional(),
    webhook: about(
      z.string().min(1).nullable(),
      'An https URL, or null to remove it.',
      'https://agency.example/hook',
    ).optional(),
    language: name('The language of e-mails: `zh` or `en`.', 'en').optional(),
  }),
);

export const contact = named(
  'Contact',
  "Where the buyer's notifications are sent.",
  z.object({
    email: text('The e-mail address.', 'alice@example.com').optional(),
    webhook: text('The URL that receives notifications.', 'https://agency.example/hook').optional(),
    webhookSecret: text(
      'The secret that signs webhooks. It is returned only once, when it is made.',
      'whsec_MfKQ',
    ).optional(),
    webhookDisabledAt: time(
      'When the webhook responded with 410, or the caller that set it was withdrawn. Set it again to enable it.',
    ).optional(),
    language: text('The language of e-mails.', 'en').optional(),
  }),
);
