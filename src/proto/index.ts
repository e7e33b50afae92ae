/** Exports the generated protobuf code. `pb` contains every message of proto/railkv/v1, as a value and as a type. */
import { google, railkv } from './generated/index.js';

export import pb = railkv.v1;
export import rpc = google.rpc;
