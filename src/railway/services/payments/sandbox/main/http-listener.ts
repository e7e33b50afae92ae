/** The HTTP listener of the sandbox bank. It converts Node's requests and responses to plain values. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { headersOf, readBody } from '../../../../../edge/http/incoming-message.js';
import type { HttpRequest, HttpResponse } from '../../../http-exchange.js';
import { CUT } from '../bank-api.js';

const BODY_BYTES_MAX = 64 * 1_024;
const REQUEST_MS_MAX = 10_000;

type Answering = (request: HttpRequest) => Promise<HttpResponse | typeof CUT>;

/** Starts listening, and returns the server and its bound port. With port 0 the system picks a free port. */
export async function listen(
  host: string,
  port: number,
  answering: Answering,
): Promise<{ readonly server: Server; readonly port: number }> {
  const server = createServer(
    { requestTimeout: REQUEST_MS_MAX, headersTimeout: REQUEST_MS_MAX },
    (request, response) => {
      answer(request, response, answering).catch(() => response.destroy());
    },
  );
  await once(server.listen({ host, port }), 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  answering: Answering,
): Promise<void> {
  const body = await readBody(request, BODY_BYTES_MAX);
  if (body === undefined) {
    response
      .writeHead(413, { connection: 'close' })
      .end(`the request body exceeds the limit of ${BODY_BYTES_MAX} bytes\n`);
    return;
  }
  const answered = await answering({
    method: request.method ?? '',
    url: request.url ?? '/',
    headers: headersOf(request),
    body: body.toString(),
  });
  if (answered === CUT) response.destroy();
  else {
    const headers = { ...answered.headers, 'content-length': Buffer.byteLength(answered.body) };
    response.writeHead(answered.status, headers).end(answered.body);
  }
}
