/** The gateway of a rehearsal. Its buyers search in the shop and the API, and order through the API. */
import { randomBytes } from 'node:crypto';
import { RailkvError } from '../../proto/errors.js';
import { offerIdOf } from '../../sales/ids.js';
import { webSchema } from '../../server/config/web-section.js';
import { httpSend } from '../../services/http/http-client.js';
import { runGateway } from '../../web/main/run-gateway.js';
import { ANY_PORT, SCRATCH_NAME, type Scratch } from './scratch.js';
import type { Connect } from './scratch-cluster.js';
import type { Checkout } from './scratch-services.js';

export async function startScratchGateway(scratch: Scratch, connect: Connect): Promise<Checkout> {
  const railkv = await connect('shop');
  const gateway = await runGateway(
    {
      shop: { address: ANY_PORT, publicUrl: undefined, connect: async () => railkv },
      console: undefined,
      http: ANY_PORT,
      certificate: undefined,
      trustedProxies: [],
      limits: { ...webSchema.parse({}).limits, requestsPerAddress: 10_000 },
      verifyToken: undefined,
      defaultBuyer: SCRATCH_NAME,
      oidc: undefined,
      sessionKeys: [randomBytes(32).toString('hex')],
      isScratch: true,
    },
    scratch.env,
  );
  scratch.onClose(() => gateway.stop());
  return async ({ offer, class: seatClass, passengers }, buyer) => {
    const send = async (path: string, posted?: object): Promise<string> => {
      const { status, body } = await httpSend({
        method: posted ? 'POST' : 'GET',
        url: `${gateway.urls.shop}${path}`,
        headers: { 'railkv-buyer': buyer, 'idempotency-key': buyer, 'content-type': 'application/json' },
        body: posted ? JSON.stringify(posted) : '',
      });
      if (status < 300) return body;
      if (body.includes('SOLD_OUT')) throw new RailkvError('SOLD_OUT', 'the scratch train is sold out');
      throw new Error(
        `the scratch gateway responded to /${path} with status ${status}: ${body.slice(0, 300)}`,
      );
    };
    const search = `from=${offer.from.station}&to=${offer.to.station}&date=${offer.run.date}`;
    await send(`en/trains?${search}`);
    await send(`v1/offers?${search}`);
    const [fares] = await railkv.orders.fares([offer]);
    const placed = await send('v1/orders', {
      offer: offerIdOf(offer),
      class: seatClass,
      passengers: passengers.map((id) => ({ id })),
      price: passengers.length * (fares?.classes[0]?.amount ?? 0),
    });
    const { id } = JSON.parse(placed) as { id: string };
    return (JSON.parse(await send(`v1/orders/${id}/payment`, {})) as { url: string }).url;
  };
}
