/** The passenger secret of services in tests. */
import type { PassengerSecret } from '../buyers/passenger-ids.js';

export const PASSENGER_SECRET: PassengerSecret = {
  text: 'the secret of the passenger key in tests',
  origin: 'configured',
};
