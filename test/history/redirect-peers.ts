/** A node imports this file before its program, so that it dials its peers through the proxies of `PeerLinks`. */
import { readFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { PROXIES_FILE, type Proxies } from './peer-links.js';

const node = process.argv[process.argv.indexOf('--node') + 1] ?? '';
const proxies = (JSON.parse(readFileSync(PROXIES_FILE, 'utf8')) as Proxies)[node] ?? {};

Socket.prototype.connect = new Proxy(Socket.prototype.connect, {
  apply(connect, socket, args: unknown[]): unknown {
    const target = args.flat()[0] as { port?: number };
    const proxy = proxies[String(target.port)];
    if (proxy !== undefined) target.port = proxy;
    return Reflect.apply(connect, socket, args);
  },
});
