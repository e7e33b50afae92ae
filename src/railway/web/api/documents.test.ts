import { describe, expect, it } from 'vitest';
import { readPage } from '../../../../test/markdown.js';
import { checkedBody } from '../../../../test/web/openapi-check.js';
import { ERRORS, RailkvError, type Reason } from '../../../client/index.js';
import { silentLogger } from '../../../env/env.js';
import { referenceOfOrderId, tripOfOfferId } from '../../sales/ids.js';
import { openApiDocument } from './openapi.js';
import { problemResponse } from './problem.js';
import { referencePage } from './reference-page.js';
import type { Json } from './resources.js';
import { EXAMPLE_OFFER_ID, EXAMPLE_ORDER_ID } from './schemas/index.js';

const GATEWAY = {
  publicUrl: 'https://tickets.example/shop',
  basePath: '/shop',
  log: silentLogger,
  clock: { wallMs: () => 0 },
};
const PAGE = referencePage(GATEWAY);

it('docs/openapi.json is up to date (npm run docs writes it)', () => {
  expect(JSON.parse(readPage('docs/openapi.json'))).toEqual(JSON.parse(JSON.stringify(openApiDocument())));
});

describe('the reference page', () => {
  it('has no script, inline style or outside resource, and no broken link', () => {
    expect(PAGE).not.toMatch(/<script|<style|style=|(src|href)="(?!#|\/shop\/)/);
    const targets = [...PAGE.matchAll(/href="#([^"]+)"/g)].map(([, id]) => id);
    expect(targets.filter((id) => PAGE.split(` id="${id}"`).length !== 2)).toEqual([]);
  });

  it('has an example for every field, and example ids of the real format', () => {
    expect(PAGE).not.toMatch(/undefined|: \{\}|\[object/);
    expect(tripOfOfferId(EXAMPLE_OFFER_ID).run.train).toBe('G1');
    expect(referenceOfOrderId(EXAMPLE_ORDER_ID)).toContain('/G1/');
  });
});

describe('the problem for an error of the cluster', () => {
  const problemFor = async (error: unknown) => {
    const response = problemResponse(GATEWAY, error);
    const body = (await checkedBody('GET', '/any', response)) as Json<'problem'>;
    return { ...body, retryAfter: response.headers.get('retry-after') };
  };
  const internal = (reason: Reason): RailkvError =>
    new RailkvError(reason, 'ask 10.1.2.3:7200', {
      metadata: { leader_address: '10.1.2.3:7200' },
      retryAfterMs: 1_200,
    });

  it('has a status, an explained type and no internal address, whatever the reason', async () => {
    for (const error of [...(Object.keys(ERRORS) as Reason[]).map(internal), new TypeError('at 10.1.2.3')]) {
      const problem = await problemFor(error);
      expect([400, 404, 409, 410, 412, 413, 422, 429, 500, 503, 504]).toContain(problem.status);
      expect(JSON.stringify(problem)).not.toContain('10.1.2.3');
      expect(PAGE).toContain(` id="${problem.type?.split('#')[1]}"`);
      expect(problem.retryAfter !== null).toBe([429, 503].includes(problem.status));
    }
  });

  it.each([
    ['SOLD_OUT', 409, 'never'],
    ['RUN_RETIRED', 410, 'never'],
    ['RATE_LIMITED', 429, 'later'],
    ['GROUP_NOT_FOUND', 503, 'later'],
    ['SERVICES_AWAY', 503, 'later'],
    ['DEADLINE_EXCEEDED', 504, 'same-id'],
    ['INTERNAL', 500, 'same-id'],
  ] as const)('has for %s the status %i', async (reason, status, retry) => {
    const retryAfter = retry === 'later' ? '2' : null;
    expect(await problemFor(internal(reason))).toMatchObject({ reason, status, retry, retryAfter });
  });
});
