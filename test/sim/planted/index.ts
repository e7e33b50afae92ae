/** Plants bugs in a copy of the source, and checks that the simulator finds them. */
export { BUDGET, FIRST_SEED_DEFAULT, type PlantedOptions, runPlanted } from './run-planted.js';
