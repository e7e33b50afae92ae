/** A grpc-js server that answers an empty call. It shows the minimum cost of a unary gRPC call in Node.js. */
import { Server, ServerCredentials, type sendUnaryData } from '@grpc/grpc-js';
import { EMPTY_CALL } from './empty-call.js';

const nothing = Buffer.alloc(0);
const bytes = (message: Buffer): Buffer => message;
const server = new Server();
server.addService(
  {
    call: {
      path: EMPTY_CALL,
      requestStream: false,
      responseStream: false,
      requestSerialize: bytes,
      requestDeserialize: bytes,
      responseSerialize: bytes,
      responseDeserialize: bytes,
    },
  },
  { call: (_: unknown, answer: sendUnaryData<Buffer>) => answer(null, nothing) },
);
server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, port) => {
  if (error !== null) throw error;
  process.send?.(port);
});
process.once('disconnect', () => process.exit());
