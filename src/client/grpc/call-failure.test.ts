import { describe, expect, it } from 'vitest';
import {
  hasExpiredCertificate,
  hasWrongCertificate,
  wasRejectedByListener,
} from '../../proto/connection-faults.js';
import { RailkvError, type Reason } from '../../proto/errors.js';
import { callFailure } from './call-failure.js';

const said = (reason: Reason, details: string, code = 14, isSecure = false): string =>
  callFailure(
    { address: 'h1:7200', isSecure, timeoutMs: 2_000.4 },
    { code, reason, details },
    new Error(`${code} X: ${details}`),
  ).message;

/** What grpc-js 1.14 says in each case. */
const RAW = [
  [
    'UNREACHABLE',
    'No connection established. Last error: Error: connect ECONNREFUSED 127.0.0.1:1. Resolution note: ',
  ],
  ['UNREACHABLE', 'Name resolution failed for target dns:nowhere.example:7200'],
  ['UNREACHABLE', 'Connection dropped'],
  ['UNREACHABLE', 'read ECONNRESET'],
  ['UNREACHABLE', 'no connection in time'],
  ['UNREACHABLE', 'no connection'],
  ['DEADLINE_EXCEEDED', 'Deadline exceeded after 2.003s,LB pick: 0.001s,remote_addr=127.0.0.1:7201'],
  ['DEADLINE_EXCEEDED', 'Deadline exceeded after 2.002s,Waiting for LB pick'],
  ['INTERNAL', 'Received RST_STREAM with code 2 triggered by internal client error: Protocol error'],
  ['SERVER_BUSY', 'Bandwidth exhausted or memory limit exceeded'],
  ['NOT_IMPLEMENTED', 'The server does not implement the method /railkv.v1.Admin/New'],
  ['PERMISSION_DENIED', 'Received HTTP status code 403'],
  ['UNAUTHENTICATED', 'Received HTTP status code 401'],
  ['INVALID_REQUEST', 'Error deserializing request: index out of range'],
] as const;

describe('a call that failed before a node responded', () => {
  it.each(RAW)('gets a message without gRPC internals: %s, %s', (reason, details) => {
    const message = said(reason, details);
    expect(message).toContain('h1:7200');
    expect(message).not.toMatch(
      /LB pick|Deadline exceeded|UNAVAILABLE|ECONN|RST_STREAM|HTTP|Resolution|deserializ/,
    );
  });

  it('says why a node cannot be reached', () => {
    expect(said('UNREACHABLE', RAW[0][1])).toBe('h1:7200 cannot be reached: connection refused');
    expect(said('UNREACHABLE', 'no connection in time')).toBe(
      'h1:7200 cannot be reached: the connection timed out',
    );
    expect(said('UNREACHABLE', 'Connection dropped')).toBe(
      'h1:7200 cannot be reached: the connection was lost',
    );
    expect(said('UNREACHABLE', 'no connection')).toBe('h1:7200 cannot be reached');
  });

  it('distinguishes a failure to connect from a missing response', () => {
    expect(said('DEADLINE_EXCEEDED', RAW[6][1], 4)).toBe('h1:7200 did not respond within 2000 ms');
    expect(said('DEADLINE_EXCEEDED', RAW[7][1], 4)).toBe('could not connect to h1:7200 within 2000 ms');
  });

  it('says what to do about a certificate', () => {
    const expired = 'No connection established. Last error: Error: certificate has expired.';
    expect(said('UNREACHABLE', expired, 14, true)).toMatch(
      /TLS handshake failed; its certificate has expired: renew it with railkv cert node/,
    );
  });

  it.each([
    [13, 'Received RST_STREAM with code 2 (Internal server error)', 'UNREACHABLE'],
    [13, 'Received RST_STREAM with code 0 (Call ended without gRPC status)', 'UNREACHABLE'],
    [13, 'Write error: write after end', 'UNREACHABLE'],
    [1, 'Call cancelled', 'UNREACHABLE'],
    [13, 'Response message parsing error: index out of range', 'INTERNAL'],
  ])('counts only a reset as a lost connection: %i %s', (code, details, reason) => {
    const call = { address: 'h1:7200', isSecure: false };
    expect(callFailure(call, { code, reason: 'INTERNAL', details }, undefined).reason).toBe(reason);
  });

  it('keeps the gRPC error as the cause', () => {
    const cause = new Error('14 UNAVAILABLE: Connection dropped');
    const call = { address: 'h1:7200', isSecure: false };
    const error = callFailure(
      call,
      { code: 14, reason: 'UNREACHABLE', details: 'Connection dropped' },
      cause,
    );
    expect(error).toMatchObject({ reason: 'UNREACHABLE', cause });
  });
});

it('asks for the client address if a method is missing, as it is at a peer address', () => {
  expect(said('NOT_IMPLEMENTED', '', 12)).toContain('client address');
});

describe.each([
  ['UNREACHABLE', 'Connection dropped', ['lost']],
  ['INTERNAL', 'Write error: write after end', ['lost']],
  ['UNREACHABLE', 'Error: certificate has expired', ['expired']],
  ['UNREACHABLE', "Hostname/IP does not match certificate's altnames", ['wrong']],
  ['UNREACHABLE', 'socket closed: certificate has expired', ['lost', 'expired']],
  ['UNREACHABLE', 'connect ECONNREFUSED 127.0.0.1:1', []],
] as const)('the faults of a connection that failed with %s, %s', (reason, details, expected) => {
  const call = { address: 'h1:7200', isSecure: true };
  const { message, metadata } = callFailure(call, { code: 14, reason, details }, undefined);
  const faultsOf = (error: RailkvError): string[] => [
    ...(wasRejectedByListener(error) ? ['lost'] : []),
    ...(hasExpiredCertificate(error) ? ['expired'] : []),
    ...(hasWrongCertificate(error) ? ['wrong'] : []),
  ];

  it('are known from the metadata, whatever the message says', () => {
    expect(faultsOf(new RailkvError('UNREACHABLE', 'other words', { metadata }))).toEqual(expected);
  });

  it('are known from the message of an error without metadata', () => {
    expect(faultsOf(new RailkvError('UNREACHABLE', message))).toEqual(expected);
  });
});

it('does not read the message of an error that states its faults', () => {
  const metadata = { connection_faults: 'connection_lost' };
  expect(hasExpiredCertificate({ message: 'its certificate has expired', metadata })).toBe(false);
});
