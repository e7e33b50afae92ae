/** Connects a client over a simulated transport, and checks its errors against the SDK's reference. */
import { connectOver as connectUnwatched } from '../../src/client/connect.js';
import { watchingReasons } from './listed-reasons.js';

export const connectOver: typeof connectUnwatched = async (...args) =>
  watchingReasons(await connectUnwatched(...args));
