/**
 * The baseline for cached searches: a node:http server that sends one recorded response of the gateway, with all of its headers, and does
 * nothing else. Its arguments are a port and the URL to record.
 */
import { createServer } from 'node:http';

const [port, url = ''] = process.argv.slice(2);
const recorded = await fetch(url);
const body = Buffer.from(await recorded.arrayBuffer());
/** node:http adds these itself. */
const AUTOMATIC = ['date', 'connection', 'keep-alive'];
const headers = Object.fromEntries([...recorded.headers].filter(([name]) => !AUTOMATIC.includes(name)));

createServer({ keepAliveTimeout: 65_000 }, (_, response) =>
  response.writeHead(200, headers).end(body),
).listen(Number(port), '127.0.0.1');
// The benchmark holds the other end of standard input, so this process ends with it.
process.stdin.on('end', () => process.exit(0)).resume();
