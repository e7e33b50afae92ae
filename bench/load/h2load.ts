/** Repeats one gRPC call with h2load, the load generator of nghttp2, which uses very little CPU itself. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cpuWithin, type Driven, percentiles } from './drive.js';
import { GrpcConnection } from './grpc-connection.js';
import type { Load } from './load-process.js';

export interface RepeatedCall {
  /** host:port */
  readonly address: string;
  readonly path: string;
  readonly message: Uint8Array;
  readonly headers: Readonly<Record<string, string>>;
}

const CONNECTIONS_MAX = 4;
/** h2load runs this much longer than the measured interval, so that it is still alive when its CPU time is read. */
const MORE_MS = 300;
const MESSAGE_HEAD = 5;

/** Makes the call once, and returns the response message. */
export async function answerTo({ address, path, message, headers }: RepeatedCall): Promise<Buffer> {
  const calls = await GrpcConnection.open(address, path, headers);
  const answer = await calls.call(message);
  calls.close();
  return answer;
}

/**
 * Repeats the call with h2load and measures it.
 * @throws Error if calls failed.
 */
export async function h2load(
  call: RepeatedCall,
  { atOnce, warmupMs, measureMs }: Pick<Load, 'atOnce' | 'warmupMs' | 'measureMs'>,
  servers: readonly number[],
): Promise<Driven> {
  const { address, path, message, headers } = call;
  const answerBytes = (await answerTo(call)).length;
  const directory = mkdtempSync(join(tmpdir(), 'railkv-h2load-'));
  const [body, log] = [join(directory, 'body'), join(directory, 'log')];
  const head = Buffer.alloc(MESSAGE_HEAD);
  head.writeUInt32BE(message.length, 1);
  writeFileSync(body, Buffer.concat([head, message]));
  const connections = Math.min(CONNECTIONS_MAX, atOnce);
  const all = { ...headers, 'content-type': 'application/grpc', te: 'trailers' };
  const child = spawn(
    'h2load',
    [
      ...['-D', `${measureMs + MORE_MS}ms`, `--warm-up-time=${warmupMs}ms`, `--log-file=${log}`],
      ...['-c', String(connections), '-m', String(Math.ceil(atOnce / connections)), '-d', body],
      ...Object.entries(all).flatMap(([name, value]) => ['-H', `${name}: ${value}`]),
      `http://${address}${path}`,
    ],
    { stdio: ['ignore', 'pipe', 'pipe'] },
  );
  let said = '';
  for (const output of [child.stdout, child.stderr]) output.on('data', (text) => (said += String(text)));
  const cpu = cpuWithin([...servers, child.pid ?? 0], { warmupMs, measureMs });
  const code = await new Promise((resolve, reject) => {
    child.once('close', resolve);
    child.once('error', reject);
  });
  const cpuUs = await cpu;
  const latenciesMs = code === 0 ? answeredIn(readFileSync(log, 'utf8')) : [];
  rmSync(directory, { recursive: true });
  if (code !== 0) throw new Error(`h2load ended with ${String(code)}:\n${said}`);
  const done = latenciesMs.length;
  // h2load counts failed gRPC calls as done too. They carry no message, so they show up as missing data bytes.
  const dataBytes = Number(/(\d+)\) data/.exec(said)?.[1] ?? 0);
  if (dataBytes < 0.9 * done * (answerBytes + MESSAGE_HEAD))
    throw new Error(`${path} at ${address} did not answer every call:\n${said}`);
  const perSecond = (done * 1_000) / (measureMs + MORE_MS);
  const usACall = cpuUs.map((us) => us / ((perSecond * measureMs) / 1_000));
  return {
    perSecond,
    ...percentiles(latenciesMs),
    answered: done,
    failures: {},
    shed: 0,
    serverUs: usACall.slice(0, servers.length),
    clientUs: usACall.slice(servers.length),
  };
}

/**
 * Extracts the latencies of the answered calls from h2load's log. The log has one line per call: start time, status and duration
 * in microseconds. A call that was cut off at the end of the run has status 0.
 */
export const answeredIn = (log: string): number[] =>
  log.split('\n').flatMap((line) => {
    const [, status, us] = line.split('\t');
    return status === '200' ? [Number(us) / 1_000] : [];
  });
