/** The schemas of waiting rooms and their passes. */
import { z } from 'zod';
import { about, count, list, named, text, time } from './fields.js';
import { passText, roomId } from './shared-fields.js';

export const room = named(
  'Room',
  'A waiting room, which admits buyers to a crowded sale in a fair order.',
  z.object({
    id: roomId,
    date: text('The room covers the trains with this service date.', '2026-12-02'),
    line: text('Present if the room covers only this line.', 'jinghu').optional(),
    addedRuns: list(
      z.object({
        line: text('The id of the line.', 'jinghu'),
        train: text('The id of the train.', 'D5'),
        date: text('The service date.', '2026-12-01'),
      }),
      'Present if the room also covers these runs of other service dates.',
    ).optional(),
    state: about(
      z.enum(['early', 'open', 'paused']),
      'Buyers who join a room that is `early` get their places by lot.',
      'open',
    ),
    opensAt: time('When the lots are drawn and admission begins, in UTC.', '2026-11-18T00:00:00+00:00'),
    endsAt: time(
      'From when the trains are sold without a pass, in UTC. A pause moves it to the distant future.',
      '2026-11-18T02:00:00+00:00',
    ),
    serving: count('Buyers with a place up to this one may order. It never falls.', 1_200),
    waiting: count('The number of places that are not admitted yet.', 18_800),
    rate: about(z.number().min(0), 'The number of buyers that are admitted in a second.', 100),
    seed: text('The seed of the lottery, with which a place can be checked.', '9f2c41d07be3a865').optional(),
    drawn: count('The number of passes that took part in the lottery.', 15_000),
  }),
);

export const standingQuery = z.strictObject({ pass: passText });

export const standing = named(
  'Standing',
  'A pass, with its place in the queue and the estimated wait.',
  z.object({
    pass: passText,
    state: about(
      z.enum(['early', 'waiting', 'admitted']),
      'The buyer may order in the state `admitted`.',
      'waiting',
    ),
    place: count("The buyer's place, from 1. Absent until the room opens.", 4_200).optional(),
    waitSeconds: count('The estimated wait. Absent while the room is early or paused.', 30).optional(),
    pollSeconds: count('When to ask again. Absent once the buyer is admitted.', 8).optional(),
  }),
);
