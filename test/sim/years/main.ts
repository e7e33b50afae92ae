/** Plays two years of a small railway, and prints its rows by kind. The only argument is the seed. */
import { simulateYears } from './years.js';

const { failure, table } = await simulateYears(Number(process.argv[2] ?? 1));
process.stdout.write(
  `${table}\n${failure ? [...failure.dialogue, `${failure.property}: ${failure.message}`].join('\n') : 'No kind of row grew without a reason.'}\n`,
);
process.exit(failure ? 1 : 0);
