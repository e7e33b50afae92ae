/** Changes a small interface of each kind, and checks which changes are reported. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command, Option } from 'commander';
import protobuf from 'protobufjs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { sdkSurface } from './declarations.js';
import { errorSurface, metricSurface } from './literals.js';
import { cliSurface, configSurface, httpSurface, protoSurface } from './schemas.js';
import { breaksBetween, type Surface } from './surface.js';

/** An edit without a report is compatible. */
type Edit = readonly [from: string, to: string, report?: string];

function checkEdits(read: (text: string) => Surface, text: string, edits: readonly Edit[]): void {
  let released: Surface | undefined;
  for (const [from, to, report] of edits)
    it(report ? `reports that ${report}` : `accepts ${to}`, () => {
      expect(text).toContain(from);
      released ??= read(text);
      const breaks = breaksBetween(released, read(text.replaceAll(from, to)));
      if (report) expect(breaks).toContainEqual(expect.stringContaining(report));
      else expect(breaks).toEqual([]);
    });
}

describe('proto files', () => {
  // Only proto2 can declare a required field.
  const text = `syntax = "proto2";
    service Sales { rpc Buy(Order) returns (Order); }
    message Order { optional string seat = 1; enum State { HELD = 0; SOLD = 1; } }`;
  checkEdits((each) => protoSurface(protobuf.parse(each).root.resolveAll()), text, [
    ['Sales', 'Shop', 'Sales was removed'],
    ['Buy', 'Sell', 'Buy was removed'],
    ['returns (', 'returns (stream ', 'Buy changed'],
    ['optional string seat = 1;', '', 'seat was removed'],
    ['seat = 1', 'seat = 2', 'seat changed from string = 1 to string = 2'],
    ['string', 'bytes', 'seat changed from string = 1 to bytes = 1'],
    ['optional', 'required', 'seat became required'],
    ['SOLD = 1;', '', 'SOLD was removed'],
    ['SOLD = 1', 'SOLD = 2', 'SOLD changed from 1 to 2'],
    ['seat = 1;', 'seat = 1; optional bool paid = 2;'],
  ]);
});

describe('SDK declarations', () => {
  function read(text: string): Surface {
    const folder = mkdtempSync(join(tmpdir(), 'railkv-declarations-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'index.d.ts'), text);
    return sdkSurface({ sdk: join(folder, 'index.d.ts') });
  }
  const text = `interface Options { key?: string; onSold?: (order: Order) => void }
    export interface Order { price: number; state: 'held' | 'sold'; next?: Order | null }
    declare function connect(): Promise<{ buy(options?: Options): Order[] }>;
    export { connect };`;
  checkEdits(read, text, [
    ['export interface', 'interface', 'type Order was removed'],
    ['export {', 'export type {', 'connect was removed'],
    ['buy', 'sell', 'buy was removed'],
    ['key?: string;', '', 'key was removed'],
    ['key?', 'key', 'key became required'],
    ['key?', 'buyer: string; key?', 'buyer became required'],
    ['options?', 'options', 'argument 1 became required'],
    ['price', 'price?', 'price became optional'],
    ['number', 'number | null', 'price changed'],
    ["'held' | ", '', 'state lost the value held'],
    ['Options', 'RenamedOptions'],
    ['?: Options', '?: Options & { buyer?: string }, more?: number'],
    ['key?: string', 'key?: string | number'],
    ["'sold'", "'sold' | 'expired'; seat: string"],
  ]);
});

describe('commands', () => {
  function read(text: string): Surface {
    const [usage = '', ...options] = text.split('; ');
    const program = new Command('railkv');
    const command = program.command(usage);
    if (usage.startsWith('purchase')) command.alias('buy');
    for (const each of options) {
      const [flags = '', choices] = each.replace('mandatory ', '').split(' of ');
      const option = new Option(flags).makeOptionMandatory(each.startsWith('mandatory'));
      command.addOption(choices ? option.choices(choices.split(' ')) : option);
    }
    return cliSurface(program);
  }
  checkEdits(read, 'buy [train]; -y, --yes; --output <format> of text json', [
    ['buy', 'sell', 'railkv buy was removed'],
    [' [train]', '', 'argument 1 was removed'],
    ['[train]', '<train>', 'argument 1 became required'],
    ['-y, ', '', '-y was removed'],
    ['--yes', '--yes <why>', '--yes changed from flag to value'],
    ['--output', 'mandatory --output', '--output became required'],
    ['--yes', '--yes; mandatory --as <name>', '--as became required'],
    [' json', '', '--output lost the value json'],
    ['buy [train]', 'purchase [trains...]; --as <name>'],
  ]);
});

describe('HTTP routes', () => {
  const text = `{
    "paths": { "/orders": { "post": {
      "security": [],
      "parameters": [{ "in": "query", "name": "pass", "required": false, "schema": { "type": "string" } }],
      "requestBody": { "content": { "json": { "schema": { "properties": { "seat": {} }, "required": [] } } } },
      "responses": { "201": { "content": { "json": { "schema": { "$ref": "#/components/schemas/Order" } } } } } } } },
    "components": { "responses": {}, "schemas": { "Order": { "properties": { "price": { "type": "integer" } }, "required": ["price"] } } } }`;
  checkEdits((each) => httpSurface(JSON.parse(each)), text, [
    ['post', 'put', 'POST /orders was removed'],
    ['query', 'header', 'query pass was removed'],
    ['false', 'true', 'query pass became required'],
    ['"security": []', '"security": [{ "token": [] }]', 'token became required'],
    ['"required": []', '"required": ["seat"]', 'seat became required'],
    ['201', '200', '201 was removed'],
    ['price', 'amount', 'price was removed'],
    ['integer', 'string', 'price changed from integer to string'],
    ['["price"]', '[]', 'price became optional'],
    ['"seat": {}', '"seat": {}, "coach": {}'],
  ]);
});

describe('keys of cluster.yaml', () => {
  const withNode = (keys: z.ZodRawShape): Surface =>
    configSurface(z.strictObject({ nodes: z.array(z.strictObject(keys)) }));
  const zone = z.string().default('a');
  it.each<[string, z.ZodRawShape]>([
    ['zone was removed', {}],
    ['zone became required', { zone: z.string() }],
    ['host became required', { zone, host: z.string() }],
    ['zone changed from string to number', { zone: z.number().optional() }],
    ['zone allows only some values', { zone: z.enum(['a']).optional() }],
  ])('reports that %s', (report, keys) => {
    expect(breaksBetween(withNode({ zone }), withNode(keys))).toEqual([
      `cluster.yaml > nodes > * > ${report}`,
    ]);
  });

  it('accepts a required key in a new optional section', () => {
    const disk = z.strictObject({ path: z.string() }).optional();
    expect(breaksBetween(withNode({ zone }), withNode({ zone, disk }))).toEqual([]);
  });
});

// Callers supply neither reasons nor metrics, so these cannot become required.
describe('error reasons', () => {
  checkEdits(
    (each) => errorSurface(JSON.parse(each), []),
    '{ "SOLD_OUT": { "grpc": 9, "retry": "never" } }',
    [
      ['SOLD_OUT', 'FULL', 'SOLD_OUT was removed'],
      ['9', '8', 'status changed from 9 to 8'],
      ['never', 'later', 'retry changed from never to later'],
      ['"SOLD_OUT"', '"FULL": { "grpc": 8, "retry": "later" }, "SOLD_OUT"'],
    ],
  );
  checkEdits((each) => errorSurface({}, [each]), "throw new CommandFailed('DECLINED', message);", [
    ['DECLINED', 'REFUSED', 'DECLINED was removed'],
  ]);
});

describe('metrics', () => {
  const text = `new Counter({ name: 'railkv_calls_total', help, labelNames: ['method'] });
    const FIGURES = { led: ['railkv_groups_led', 'Groups led'] };
    const sample = (name, more) => ({ name: \`railkv_room_\${name}\`, help, labels: { room, ...more } });
    sample('rate', { cause });`;
  checkEdits((each) => metricSurface([each]), text, [
    ['calls_total', 'requests_total', 'railkv_calls_total was removed'],
    ['groups_led', 'leaders', 'railkv_groups_led was removed'],
    ['rate', 'pace', 'railkv_room_rate was removed'],
    ["'method'", '', 'method was removed'],
    ['cause', 'why', 'cause was removed'],
    ['Counter', 'Gauge', 'railkv_calls_total changed from counter to gauge'],
    ["'method'", "'method', 'reason'"],
  ]);
});
