/** Purchases as an application without railkv's SDK makes them: one unary call each, to the node that leads the line. */
import { join } from 'node:path';
import type { Epoch, RunKey } from '../../src/client/index.js';
import { pb } from '../../src/proto/index.js';
import { CALLER_METADATA, TICKETS } from '../../src/proto/services.js';
import { CLASS, wanted } from '../cluster/trains.js';
import { GrpcConnection } from '../load/grpc-connection.js';
import type { Open } from '../load/load-process.js';

export interface PlainSaleOptions {
  readonly address: string;
  readonly group: number;
  readonly epoch: Epoch;
  readonly run: RunKey;
}

export const plainSale = join(import.meta.dirname, 'plain-sale.js');
const NOT_AFTER_MS = 60_000;

export const open: Open<PlainSaleOptions> = async ({ address, group, epoch, run }, caller) => {
  const calls = await GrpcConnection.open(address, TICKETS.execute.path, { [CALLER_METADATA]: caller });
  const routed = { group, epoch };
  const send = (n: number): Promise<Buffer> => {
    const requestId = `${caller}-${n}`;
    const { leg } = wanted(n, 1);
    const command = pb.Command.encode({
      requestId,
      notAfterMs: Date.now() + NOT_AFTER_MS,
      purchase: {
        run,
        fromStop: leg,
        toStop: leg + 1,
        fromStation: `S${leg}`,
        toStation: `S${leg + 1}`,
        class: CLASS,
        passengers: [{ passengerId: requestId }],
      },
    }).finish();
    return calls.call(pb.ExecuteRequest.encode({ routed, command }).finish());
  };
  return {
    send,
    close: () => calls.close(),
  };
};
