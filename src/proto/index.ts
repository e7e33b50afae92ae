/**
 * Exports the generated protobuf code. `pb` contains every message of proto/railkv/v1, as a value and as two types:
 * - `pb.Order` is a decoded message. At every depth, only a nested message, an `optional` field or a member of a oneof can be absent.
 *   The defaults are inherited, so a copy needs `new pb.Order({ ...order })`. A plain spread would lose them.
 * - `pb.Order.$Properties` is a message to encode, in which every field may be omitted.
 */
import { google, railkv } from './generated/index.js';

export import pb = railkv.v1;
export import rpc = google.rpc;
export import wellKnown = google.protobuf;
