/**
 * The upper bound for unary gRPC calls in Node.js: grpc-js answers an empty call. Both load generators run against it, to show
 * that neither is the bottleneck.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import { GrpcConnection } from '../load/grpc-connection.js';
import type { Open } from '../load/load-process.js';
import type { RunningSystem, System, Way } from './system.js';
import type { Work } from './works.js';

export const EMPTY_CALL = '/bench.Empty/Call';

export const emptyCall: System = {
  name: 'grpc-js',
  needs: [],
  start: async () => {
    const child = fork(join(import.meta.dirname, 'empty-call-server.js'));
    const port = await new Promise((resolve, reject) => {
      child.once('message', resolve);
      child.once('error', reject);
    });
    return new RunningServer(child, `127.0.0.1:${String(port)}`);
  },
};

class RunningServer implements RunningSystem {
  readonly version = '';
  readonly warmsUp = true;

  constructor(
    private readonly child: ChildProcess,
    private readonly address: string,
  ) {}

  get pids(): number[] {
    return [this.child.pid ?? 0];
  }

  ways(work: Work): readonly Way[] {
    if (work.kind !== 'plain-sale') return [];
    const { address } = this;
    const repeated = { address, path: EMPTY_CALL, message: new Uint8Array(0), headers: {} };
    return [
      {
        name: 'grpc-js, an empty call',
        prepare: () => Promise.resolve({ load: { module: import.meta.filename, options: { address } } }),
      },
      { name: 'grpc-js, an empty call by h2load', prepare: () => Promise.resolve({ load: repeated }) },
    ];
  }

  stop(): Promise<void> {
    const ended = new Promise<void>((resolve) => this.child.once('exit', () => resolve()));
    this.child.disconnect();
    return ended;
  }
}

export const open: Open<{ readonly address: string }> = async ({ address }) => {
  const calls = await GrpcConnection.open(address, EMPTY_CALL);
  const nothing = new Uint8Array(0);
  return {
    send: () => calls.call(nothing),
    close: () => calls.close(),
  };
};
