import { describe, expect, it } from 'vitest';
import { pb } from '../../../proto/index.js';
import { listensAt, PeerAddresses } from './peer-addresses.js';

const hello = (peerAddress: string, incarnation: number) =>
  new pb.Hello({ nodeId: 'n2', peerAddress, incarnation });

describe('the address at which a peer is dialled', () => {
  it('is the one in group 0 if no other is known', () => {
    expect(new PeerAddresses().of('n2', 'a:1')).toEqual({ nodeId: 'n2', address: 'a:1' });
    expect(new PeerAddresses(new Map([['n2', 'a:1']])).of('n2', 'a:1')).toEqual({
      nodeId: 'n2',
      address: 'a:1',
    });
  });

  it('is first the one in the cluster file, because the node may have moved', () => {
    const addresses = new PeerAddresses(new Map([['n2', 'b:1']]));
    expect(addresses.of('n2', 'a:1')).toEqual({ nodeId: 'n2', address: 'b:1', alsoAt: ['a:1'] });
  });

  it('is the one that the latest incarnation of the peer advertised', () => {
    const addresses = new PeerAddresses(new Map([['n2', 'b:1']]));
    expect(addresses.note(hello('c:1', 4))).toBe(true);
    expect(addresses.note(hello('c:1', 4))).toBe(false);
    expect(addresses.note(hello('a:1', 3))).toBe(false);
    expect(addresses.note(hello('', 5))).toBe(false);
    expect(addresses.of('n2', 'a:1')).toMatchObject({ address: 'c:1', alsoAt: ['b:1', 'a:1'] });
  });
});

describe('a copy of a disk that is started elsewhere', () => {
  it('is rejected while the original node is reachable', () => {
    const addresses = new PeerAddresses();
    addresses.note(hello('a:1', 4));
    const refusal = addresses.checkDuplicate(hello('b:1', 5), true);
    expect(refusal?.reason).toBe('HEARD_ELSEWHERE');
    expect(refusal?.message).toContain('n2 is reachable at a:1');
  });

  it('is accepted as the moved node once the old address is unresponsive', () => {
    const addresses = new PeerAddresses();
    addresses.note(hello('a:1', 4));
    expect(addresses.checkDuplicate(hello('b:1', 5), false)).toBeUndefined();
    expect(addresses.checkDuplicate(hello('a:1', 5), true)).toBeUndefined(); // started again, quickly
    expect(new PeerAddresses().checkDuplicate(hello('b:1', 5), true)).toBeUndefined();
  });
});

describe('the addresses that a node advertises', () => {
  it('come from its own configuration entry, unless the operating system chooses the port', () => {
    const own = { nodeId: 'n1', labels: {}, placement: true };
    const nodes = [{ ...own, peerAddress: '127.0.0.1:0', clientAddress: '127.0.0.1:7201' }];
    expect(listensAt({ nodes, nodeId: 'n1' })).toEqual({ peerAddress: '', clientAddress: '127.0.0.1:7201' });
  });
});
