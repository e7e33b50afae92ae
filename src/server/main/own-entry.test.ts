import { afterAll, describe, expect, it } from 'vitest';
import { TestAuthority } from '../../../test/security/certificates.js';
import { certificateProblem, labelProblem } from './own-entry.js';

const own = {
  ...{ id: 'n1', peer: '10.0.0.1:7101', client: '10.0.0.1:7201', http: '10.0.0.1:7301' },
  ...{ labels: { zone: 'b', host: 'm1' }, placement: true },
};
const known = (labels: Record<string, string>) => [
  { nodeId: 'n1', peerAddress: '', clientAddress: '', placement: true, labels },
];

describe('labels in the file of a node', () => {
  it('that differ from the cluster’s are reported, with the command to change them', () => {
    const problem = labelProblem(own, 'cluster.yaml', known({ zone: 'a', host: 'm1' }));
    expect(problem).toContain('cluster.yaml gives n1 the labels zone=b, but the cluster uses zone=a');
    expect(problem).toMatch(/: railkv node label n1 zone=b$/);
  });

  it('that match, are a subset, or belong to an unknown node cause no warning', () => {
    expect(labelProblem(own, 'f', known({ zone: 'b', host: 'm1', rack: '7' }))).toBeUndefined();
    expect(labelProblem({ ...own, labels: {} }, 'f', known({ zone: 'a' }))).toBeUndefined();
    expect(labelProblem(own, 'f', [])).toBeUndefined();
  });
});

describe('the certificate that clients see', () => {
  const authority = new TestAuthority().node('n1');
  afterAll(() => authority.remove());

  it('has to be for the address where the node listens now', () => {
    const certificate = authority.read('n1.client.crt');
    for (const client of ['127.0.0.1:7201', 'localhost:7201'])
      expect(certificateProblem({ ...own, client }, certificate)).toBeUndefined();
    expect(certificateProblem(own, certificate)).toMatch(/: railkv cert node n1 --host 10\.0\.0\.1 --force$/);
    expect(certificateProblem({ ...own, client: 'rail.example:7201' }, certificate)).toContain(
      'rail.example',
    );
  });
});
