/** Tests open connections at a client listener while an intermediate CA is changed or expires. */
import { describe, expect, it } from 'vitest';
import { TICKETS } from '../../src/proto/services.js';
import { until } from '../until.js';
import { CompanyAuthority, lacksOpenssl } from './company-pki.js';
import {
  attempt,
  certificate,
  getOrder,
  main,
  opened,
  refusal,
  serve,
  transport,
  useListeners,
} from './listener.js';

describe.skipIf(lacksOpenssl)('a listener whose CA file holds only the root', () => {
  useListeners(CompanyAuthority);
  const company = (): CompanyAuthority => main as CompanyAuthority;

  it('keeps its connections through a change of the intermediate, which clients follow', async () => {
    const served = await serve();
    const stream = await opened(certificate('alice'), served);
    const reports: Error[] = [];
    const files = {
      ca: main.path('client-ca.crt'),
      certificate: main.path('olga.crt'),
      key: main.path('olga.key'),
    };
    const olga = transport({ files, onReloadError: (error) => reports.push(error) });
    await olga.unary(served.address, TICKETS.getOrder, {}, attempt);
    company().changeIntermediate().node('n1').caller('olga', 'seller');
    served.tls.replace(main.tls('client-ca', 'n1.client'));
    await olga.unary(served.address, TICKETS.getOrder, {}, attempt);
    expect(served.callers.at(-1)).toMatchObject({ id: 'olga', role: 'seller' });
    stream.send(2);
    await until(() => stream.outcomes === 2);
    await getOrder(certificate('alice'), served);
    expect([...served.failures, ...reports]).toEqual([]);
  });

  it('ends the access of an open connection when its intermediate expires', async () => {
    const served = await serve();
    company().changeIntermediate({ days: 1 }).caller('bob', 'buyer');
    const bob = transport(certificate('bob'));
    await bob.unary(served.address, TICKETS.getOrder, {}, attempt);
    served.nowMs = () => Date.now() + 2 * 86_400_000;
    expect(await refusal(bob.unary(served.address, TICKETS.getOrder, {}, attempt))).toMatch(/has expired/);
  });
});
