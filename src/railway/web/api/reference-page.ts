/** Renders the API's reference page from the same operations and schemas as the OpenAPI document. It needs no script. */
import { html } from 'hono/html';
import type { Gateway } from '../gateway.js';
import { componentName, componentSchemas, INTRODUCTION, type JsonSchema, parametersOf } from './openapi.js';
import type { Operation } from './operation.js';
import { OPERATIONS } from './operations.js';
import { type ListedReason, REASON_TEXTS, retryOf, statusOf } from './reasons.js';

type Html = ReturnType<typeof html>;
type Schemas = Readonly<Record<string, JsonSchema>>;

export function referencePage({ publicUrl, basePath }: Pick<Gateway, 'publicUrl' | 'basePath'>): string {
  const schemas = componentSchemas();
  const tags = [...new Set(OPERATIONS.map(({ tag }) => tag))];
  const tagged = (name: string): Operation[] => OPERATIONS.filter(({ tag }) => tag === name);
  return String(html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>railkv HTTP API</title>
<link rel="icon" href="${basePath}/assets/icon.svg">
<link rel="stylesheet" href="${basePath}/assets/api.css">
</head>
<body>
<header>
  <a class="brand" href="#start"><img src="${basePath}/assets/icon.svg" alt="" width="28" height="28">railkv <span>HTTP API</span></a>
  <a href="${basePath}/v1/openapi.json">openapi.json</a>
</header>
<nav aria-label="Contents">
  <a href="#start">Introduction</a>
  ${tags.map(
    (tag) =>
      html`<p>${tag}</p>${tagged(tag).map(
        ({ operationId, method, summary }) =>
          html`<a href="#${operationId}">${methodBadge(method)}${summary}</a>`,
      )}`,
  )}
  <p>Reference</p>
  <a href="#errors">Errors</a>
  <a href="#objects">Objects</a>
</nav>
<main>
  ${introduction(publicUrl)}
  ${tags.map((tag) => html`<h2>${tag}</h2>${tagged(tag).map((each) => operationSection(each, publicUrl, schemas))}`)}
  ${errorsSection()}
  <h2 id="objects">Objects</h2>
  ${Object.entries(schemas).map(
    ([name, schema]) => html`<section id="${name}" class="object">
      <h3>${name}</h3><p>${prose(schema.description)}</p>${fieldList(schema, schemas)}
    </section>`,
  )}
</main>
</body>
</html>`);
}

const introduction = (publicUrl: string): Html => html`<section id="start">
  <h1>HTTP API</h1>
  <p class="lead">${INTRODUCTION}</p>
  <p>Base URL: <code>${publicUrl}/v1</code></p>
  <ol class="steps">
    <li><a href="#searchOffers">Search</a> for trains, and choose an offer and a class.</li>
    <li><a href="#placeOrder">Order</a> at the price that you showed. The seats are held.</li>
    <li><a href="#payOrder">Pay</a>: send the buyer to the provider's page.</li>
    <li><a href="#getOrder">Read</a> the order until it is sold. It then has the barcodes.</li>
  </ol>
  <h2>Authentication</h2>
  <p>${prose(
    'Searches are public, and pages of any origin may call them. Every other operation needs `Authorization: Bearer` with a token from the railway. A token with the role `buyer` acts for its own subject. A token with the role `seller` names the buyer in `Railkv-Buyer`. A local cluster needs no token.',
  )}</p>
</section>`;

const methodBadge = (method: string): Html =>
  html`<span class="method ${method.toLowerCase()}">${method}</span>`;

/** Renders the text between backticks as code. */
const prose = (text = ''): Html =>
  html`${text.split('`').map((part, at) => (at % 2 === 0 ? part : html`<code>${part}</code>`))}`;

function operationSection(operation: Operation, publicUrl: string, schemas: Schemas): Html {
  const { operationId, method, path, summary, description, body, refusals, creates, maxAgeS } = operation;
  const parameters = parametersOf(operation);
  const response = operation.produces ? undefined : componentName(operation.response);
  const example = response
    ? JSON.stringify(exampleOf(schemas[response] ?? {}, schemas), null, 2)
    : operation.response.description;
  return html`<section id="${operationId}" class="operation">
  <div>
    <h3>${summary}</h3>
    <p class="route">${methodBadge(method)}<code>/v1${path}</code>
      <span class="note">${maxAgeS === undefined ? 'needs a token' : `public, cached for ${maxAgeS} s`}</span></p>
    <p>${prose(description)}</p>
    ${
      parameters.length > 0 &&
      html`<h4>Parameters</h4><dl>${parameters.map((each) =>
        field(
          each.name,
          html`${typeOf(each.schema)}, in the ${each.in}`,
          each.required,
          prose(each.description),
        ),
      )}</dl>`
    }
    ${body && html`<h4>Body</h4>${fieldList(schemas[componentName(body)] ?? {}, schemas)}`}
    <h4>Response</h4>
    <p>${creates ? 201 : 200} with ${response ? html`<a href="#${response}">${response}</a>` : html`<code>${operation.produces}</code>`}.</p>
    ${
      refusals.length > 0 &&
      html`<h4>Refusals</h4><p class="reasons">${refusals.map((reason) => html`<a href="#${reason}">${reason}</a> `)}</p>`
    }
  </div>
  <div class="examples">
    <figure><figcaption>Request</figcaption><pre>${curlOf(operation, publicUrl, schemas)}</pre></figure>
    <figure><figcaption>Response</figcaption><pre tabindex="0">${example}</pre></figure>
  </div>
</section>`;
}

const errorsSection = (): Html => html`<h2 id="errors">Errors</h2>
<p>Every error is a <a href="#Problem">Problem</a> (RFC 9457). Branch on its <code>reason</code>. Treat a reason that is not listed
here by its <code>retry</code> field.</p>
<dl class="errors">${(Object.keys(REASON_TEXTS) as ListedReason[]).map((reason) => {
  const status = statusOf(reason);
  return html`<div id="${reason}"><dt><code>${reason}</code> <span class="type">${status}, retry ${retryOf(status)}</span></dt>
    <dd>${REASON_TEXTS[reason].detail}</dd></div>`;
})}</dl>`;

const field = (name: string, type: Html, isRequired: boolean, description: Html): Html =>
  html`<div><dt><code>${name}</code> <span class="type">${type}</span>${
    !isRequired && html` <span class="note">optional</span>`
  }</dt><dd>${description}</dd></div>`;

const schemaName = ({ $ref }: JsonSchema): string | undefined => $ref?.split('/').at(-1);
const itemsOf = ({ items }: JsonSchema): JsonSchema | undefined => items as JsonSchema | undefined;
const propertiesOf = ({ properties = {} }: JsonSchema): [string, JsonSchema][] =>
  Object.entries(properties as Record<string, JsonSchema>);

function fieldList(schema: JsonSchema, schemas: Schemas): Html {
  return html`<dl>${propertiesOf(schema).map(([name, property]) => {
    const inner = itemsOf(property) ?? property;
    const description = property.description ?? schemas[schemaName(property) ?? '']?.description;
    const details = html`${prose(description)}${inner.properties && fieldList(inner, schemas)}`;
    return field(name, typeOf(property), schema.required?.includes(name) ?? false, details);
  })}</dl>`;
}

function typeOf(schema: JsonSchema): Html {
  const [name, items] = [schemaName(schema), itemsOf(schema)];
  if (name !== undefined) return html`<a href="#${name}">${name}</a>`;
  if (items !== undefined) return html`array of ${typeOf(items)}`;
  const choices =
    schema.enum ?? schema.anyOf?.map(({ type }) => type) ?? [schema.format ?? schema.type].flat();
  return html`${choices.join(' | ')}`;
}

/** The optional fields that a typical response has. */
const TYPICAL_FIELDS = [
  'price',
  'currency',
  'payBy',
  'next',
  'feePercent',
  'place',
  'waitSeconds',
  'pollSeconds',
  'value',
];

/** Builds an example from the examples of the fields. It omits the rarer optional fields, unless the object has no required one. */
function exampleOf(schema: JsonSchema, schemas: Schemas): unknown {
  const [name, items] = [schemaName(schema), itemsOf(schema)];
  if (schema.examples !== undefined) return schema.examples[0];
  if (name !== undefined) return exampleOf(schemas[name] ?? {}, schemas);
  if (items !== undefined) return [exampleOf(items, schemas)];
  const shown = propertiesOf(schema).filter(
    ([key]) => TYPICAL_FIELDS.includes(key) || (schema.required?.includes(key) ?? true),
  );
  return Object.fromEntries(shown.map(([key, property]) => [key, exampleOf(property, schemas)]));
}

function curlOf(operation: Operation, publicUrl: string, schemas: Schemas): string {
  const { method, path, body, maxAgeS } = operation;
  const given = (place: string): [string, string][] =>
    parametersOf(operation)
      .filter((each) => each.required && each.in === place)
      .map(({ name, schema }) => [name, String(exampleOf(schema, schemas))]);
  const query = new URLSearchParams(given('query')).toString();
  const url = `${publicUrl}/v1${path.replace('{id}', given('path')[0]?.[1] ?? '')}${query && `?${query}`}`;
  const json = body && JSON.stringify(exampleOf(schemas[componentName(body)] ?? {}, schemas), null, 2);
  return [
    `curl ${method === 'GET' ? '' : `-X ${method} `}'${url}'`,
    ...(maxAgeS === undefined ? ['-H "Authorization: Bearer $TOKEN"'] : []),
    ...given('header').map(([name, value]) => `-H '${name}: ${value}'`),
    ...(json ? ["-H 'Content-Type: application/json'", `-d '${json.replaceAll('\n', '\n  ')}'`] : []),
  ].join(' \\\n  ');
}
