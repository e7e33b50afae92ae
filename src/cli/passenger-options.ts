/** The options that name the passengers of a new order: `--passenger` or `--document`, with `--seat` and `--kind`. */
import type { Command } from '@commander-js/extra-typings';
import type { Passenger } from '../client/index.js';
import { documentOption, identified } from './documents.js';
import type { Invocation } from './invocation.js';
import { collect, type OptionsOf, optionGroup } from './options.js';
import { parsePassengers, withChoices } from './passengers.js';

export const passengerOptions = optionGroup((command: Command) =>
  command
    .option(
      '--passenger <id[:window|aisle]>',
      'passenger id and seat preference; repeat for each passenger',
      collect,
    )
    .addOption(
      documentOption(
        '<number[:window|aisle]>',
        "the number of a passenger's identity document; repeat for each",
      ).argParser(collect),
    )
    .option(
      '--seat <seat>',
      'a particular seat, such as 3-12A (see railkv seats); one for each passenger',
      collect,
    )
    .option('--kind <[id=]kind>', "a passenger's reduced fare, such as B=child; repeat for each", collect),
);

type PassengerFlags = OptionsOf<typeof passengerOptions>;

/** Returns the passengers as typed, without connecting. With `--document`, each `id` is still a document number. */
export const namedPassengers = (values: PassengerFlags): Passenger[] =>
  withChoices(parsePassengers(values.document ?? values.passenger ?? []), values);

/** Returns the result of `namedPassengers` with the ids that the cluster stores. */
export const identifiedPassengers = async (
  named: Passenger[],
  { document }: PassengerFlags,
  invocation: Invocation,
): Promise<Passenger[]> => (document === undefined ? named : await identified(named, invocation));
