/**
 * Calls one gRPC method over one connection without TLS, for a tenth of the CPU that Node's HTTP/2 client takes. It implements
 * only the part of RFC 9113 that a load generator needs: responses are read immediately, and their headers are ignored.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

const FRAME = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, windowUpdate: 8 } as const;
const FLAG = { endStream: 1, ack: 1, endHeaders: 4 } as const;
const FRAME_HEAD = 9;
const MESSAGE_HEAD = 5;
const FRAME_BYTES_MAX = 16_384;
const SETTING_BYTES = 6;
/** HTTP/2's initial flow-control window: the bytes that each side may send before it receives a window update. */
const WINDOW = 65_535;
const WINDOW_MAX = 2 ** 31 - 1;
const SETTING_INITIAL_WINDOW = 4;

const NOTHING = Buffer.alloc(0);

export interface Answers {
  message(message: Buffer): void;
  /** Called when the call ends. `error` is set only if the connection failed, because the call's gRPC status is not read. */
  ended(error?: Error): void;
}

export interface Call {
  readonly stream: number;
  readonly answers: Answers;
  /** The number of bytes that this call may send in addition to the initial flow-control window. */
  credit: number;
  /** The bytes received so far of an incomplete message. */
  rest: Buffer;
}

interface Unsent {
  readonly call: Call;
  readonly isLast: boolean;
  bytes: Buffer;
}

function frameHead(type: number, flags: number, stream: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(FRAME_HEAD);
  bytes.writeUIntBE(length, 0, 3);
  bytes[3] = type;
  bytes[4] = flags;
  bytes.writeUInt32BE(stream, 5);
  return bytes;
}

const joined = (rest: Buffer, more: Buffer): Buffer =>
  rest.length === 0 ? more : Buffer.concat([rest, more]);

const uint32 = (value: number): Buffer => {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeUInt32BE(value);
  return bytes;
};

/**
 * Encodes two HPACK (RFC 7541) header blocks. The block for the first request adds the headers to the connection's dynamic table,
 * and the block for all later requests refers to those entries.
 */
function headerBlocks(path: string, headers: readonly (readonly [string, string])[]): [Buffer, Buffer] {
  const POST = 0x83;
  const HTTP = 0x86;
  const INDEXED = 0x80;
  const ENTER = 0x40;
  const TABLE = 62;
  const text = (value: string): number[] => [value.length, ...Buffer.from(value, 'latin1')];
  const entered = [[':path', path] as const, ...headers];
  const first = entered.flatMap(([name, value]) => [ENTER, ...text(name), ...text(value)]);
  const again = entered.map((_, i) => INDEXED | (TABLE + entered.length - 1 - i));
  return [Buffer.from([POST, HTTP, ...first]), Buffer.from([POST, HTTP, ...again])];
}

export class GrpcConnection {
  private readonly calls = new Map<number, Call>();
  private readonly blocks: readonly [Buffer, Buffer];
  private stream = 1;
  private window = WINDOW;
  private callWindow = WINDOW;
  /** The buffers that the next socket write will send. */
  private writing: Buffer[] = [];
  /** Messages that wait for flow-control credit, in the order in which they must be sent. */
  private readonly unsent: Unsent[] = [];
  private rest: Buffer = NOTHING;

  private constructor(
    private readonly socket: Socket,
    path: string,
    headers: Readonly<Record<string, string>>,
  ) {
    const grpc = { ':authority': 'bench', 'content-type': 'application/grpc', te: 'trailers' };
    this.blocks = headerBlocks(path, Object.entries({ ...grpc, ...headers }));
    const setting = Buffer.alloc(SETTING_BYTES);
    setting.writeUInt16BE(SETTING_INITIAL_WINDOW);
    setting.writeUInt32BE(WINDOW_MAX, 2);
    socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
    this.write(FRAME.settings, 0, 0, setting);
    this.write(FRAME.windowUpdate, 0, 0, uint32(WINDOW_MAX - WINDOW));
    socket.on('data', (bytes: Buffer) => this.read(bytes));
    socket.once('close', () => this.fail(new Error('the connection was closed')));
    socket.on('error', (error) => this.fail(error));
  }

  /**
   * Opens a connection.
   * @param address The server, as host:port.
   * @param path The HTTP/2 path of the gRPC method.
   */
  static async open(
    address: string,
    path: string,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<GrpcConnection> {
    const at = address.lastIndexOf(':');
    const socket = connect({
      host: address.slice(0, at),
      port: Number(address.slice(at + 1)),
      noDelay: true,
    });
    await once(socket, 'connect');
    return new GrpcConnection(socket, path, headers);
  }

  /** The number of messages that wait for flow-control credit from the server. */
  get waiting(): number {
    return this.unsent.length;
  }

  begin(answers: Answers): Call {
    const { stream } = this;
    this.stream += 2;
    const call = { stream, answers, credit: 0, rest: NOTHING };
    this.calls.set(stream, call);
    this.write(FRAME.headers, FLAG.endHeaders, stream, this.blocks[stream === 1 ? 0 : 1]);
    return call;
  }

  /** Sends a message on a call. The message is copied, so the caller may reuse its buffer. */
  send(call: Call, message: Uint8Array, isLast: boolean): void {
    const bytes = Buffer.allocUnsafe(MESSAGE_HEAD + message.length);
    bytes[0] = 0;
    bytes.writeUInt32BE(message.length, 1);
    bytes.set(message, MESSAGE_HEAD);
    this.unsent.push({ call, isLast, bytes });
    this.sendWhatFits();
  }

  /**
   * Makes a unary call. h2load cannot be used for sales, because it only repeats one message, and a repeated purchase sells
   * nothing.
   * @returns The response message.
   * @throws Error if the response has no message.
   */
  call(request: Uint8Array): Promise<Buffer> {
    return new Promise((answered, failed) => {
      let answer: Buffer | undefined;
      const call = this.begin({
        message(message) {
          answer = message;
        },
        ended: (error) => (answer ? answered(answer) : failed(error ?? new Error('the call failed'))),
      });
      this.send(call, request, true);
    });
  }

  close(): void {
    this.socket.destroy();
  }

  private sendWhatFits(): void {
    for (let next = this.unsent[0]; next !== undefined; next = this.unsent[0]) {
      const { call, bytes, isLast } = next;
      const length = Math.min(bytes.length, FRAME_BYTES_MAX, this.window, this.callWindow + call.credit);
      if (length <= 0) return;
      this.window -= length;
      call.credit -= length;
      if (length === bytes.length) {
        this.write(FRAME.data, isLast ? FLAG.endStream : 0, call.stream, bytes);
        this.unsent.shift();
      } else {
        this.write(FRAME.data, 0, call.stream, bytes.subarray(0, length));
        next.bytes = bytes.subarray(length);
      }
    }
  }

  /** Queues a frame. All frames queued in one turn of the event loop are sent in a single write. */
  private write(type: number, flags: number, stream: number, payload: Buffer): void {
    if (this.writing.length === 0)
      process.nextTick(() => {
        this.socket.write(Buffer.concat(this.writing));
        this.writing = [];
      });
    this.writing.push(frameHead(type, flags, stream, payload.length), payload);
  }

  private read(chunk: Buffer): void {
    const bytes = joined(this.rest, chunk);
    let at = 0;
    while (at + FRAME_HEAD <= bytes.length) {
      const end = at + FRAME_HEAD + bytes.readUIntBE(at, 3);
      if (end > bytes.length) break;
      this.received(
        bytes[at + 3] ?? 0,
        bytes[at + 4] ?? 0,
        bytes.readUInt32BE(at + 5),
        bytes.subarray(at + FRAME_HEAD, end),
      );
      at = end;
    }
    this.rest = bytes.subarray(at);
  }

  private received(type: number, flags: number, stream: number, payload: Buffer): void {
    const call = this.calls.get(stream);
    if (call !== undefined) this.ofCall(call, type, flags, payload);
    else if (stream === 0 && !(flags & FLAG.ack)) this.ofConnection(type, payload);
    this.sendWhatFits();
  }

  private ofConnection(type: number, payload: Buffer): void {
    if (type === FRAME.windowUpdate) this.window += payload.readUInt32BE();
    else if (type === FRAME.ping) this.write(type, FLAG.ack, 0, payload);
    else if (type === FRAME.goAway) this.fail(new Error('the server goes away'));
    else if (type === FRAME.settings) {
      for (let at = 0; at < payload.length; at += SETTING_BYTES)
        if (payload.readUInt16BE(at) === SETTING_INITIAL_WINDOW)
          this.callWindow = payload.readUInt32BE(at + 2);
      this.write(type, FLAG.ack, 0, NOTHING);
    }
  }

  private ofCall(call: Call, type: number, flags: number, payload: Buffer): void {
    if (type === FRAME.windowUpdate) call.credit += payload.readUInt32BE();
    if (type === FRAME.data) call.rest = tellMessages(joined(call.rest, payload), call.answers);
    if (type !== FRAME.reset && !(flags & FLAG.endStream)) return;
    this.calls.delete(call.stream);
    call.answers.ended();
  }

  private fail(error: Error): void {
    for (const { answers } of this.calls.values()) answers.ended(error);
    this.calls.clear();
  }
}

/** Passes each complete message in `bytes` to `answers`, and returns the bytes that follow the last complete message. */
function tellMessages(bytes: Buffer, answers: Answers): Buffer {
  let at = 0;
  while (at + MESSAGE_HEAD <= bytes.length) {
    const end = at + MESSAGE_HEAD + bytes.readUInt32BE(at + 1);
    if (end > bytes.length) break;
    answers.message(bytes.subarray(at + MESSAGE_HEAD, end));
    at = end;
  }
  return at === bytes.length ? NOTHING : bytes.subarray(at);
}
