/** Runs the backend of docs/own-payments.md as a process that the scene can kill. `POST /book` and `POST /return` are its buyers' requests. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { connect } from 'railkv/client';
import { Backend } from '../../../../examples/own-payments/backend.js';
import type { BookingRequest, Provider } from '../../../../examples/own-payments/booking.js';
import { LevelDatabase } from '../../../../examples/own-payments/level-database.js';

export interface BackendSetup {
  readonly seeds: readonly string[];
  readonly folder: string;
  readonly provider: string;
  readonly port: number;
  readonly holdMs: number;
}

const setup: BackendSetup = JSON.parse(process.argv[2] ?? '');
process.stdin.on('close', () => process.exit()).resume();

const remote =
  <T>(name: keyof Provider) =>
  async (...args: unknown[]): Promise<T> =>
    (await fetch(`${setup.provider}/${name}`, { method: 'POST', body: JSON.stringify(args) })).json() as T;
const provider: Provider = {
  isPending: remote('isPending'),
  close: remote('close'),
  refund: remote('refund'),
};

const report = (error: unknown): void => console.error(String(error));
const connecting = () => connect({ seeds: setup.seeds, caller: 'backend', readTimeoutMs: 60_000 });
const database = new LevelDatabase(setup.folder);
const backend = new Backend(await connecting(), database, provider, setup.holdMs);
void backend.run(new AbortController().signal, report);

const ROUTES: Record<string, (request: BookingRequest) => Promise<unknown>> = {
  '/book': (request) => backend.book(request),
  '/return': ({ id, passengers }) => backend.returnTickets(id, passengers),
  '/booking': ({ id }) => database.get(id),
  '/open': () => database.openIds(),
};
createServer((request, response) => {
  json(request)
    .then((body) => ROUTES[request.url ?? '']!(body as BookingRequest))
    .then(
      (result) => response.end(JSON.stringify(result ?? null)),
      (error) => {
        report(error);
        response.writeHead(503).end();
      },
    );
}).listen(setup.port, '127.0.0.1');
