/**
 * Exports the generated protobuf code. `pb` contains every message of proto/railkv/v1, as a value and as two types:
 * - `pb.Order` is a message with its defaults resolved, which `decode` and the constructor return. Code that reads a message takes
 *   this type. At every depth, only a nested message, an `optional` field or a member of a oneof can be absent. The defaults are
 *   inherited, so a copy needs `new pb.Order({ ...order })`, and the compiler rejects a plain spread.
 * - `pb.Order.$Properties` is a message to encode, in which every field may be omitted.
 */
import { google, railkv } from './generated/index.js';

export import pb = railkv.v1;
export import rpc = google.rpc;
export import wellKnown = google.protobuf;
