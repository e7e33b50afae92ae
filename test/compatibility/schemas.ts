/** Reads the interfaces that a library describes: the proto files, the commands, the OpenAPI document and the schema of cluster.yaml. */
import type { Argument, Command, Option } from 'commander';
import protobuf from 'protobufjs';
import { z } from 'zod';
import { type Member, objectOf, type Shape, type Surface, unionOf } from './surface.js';

function protoField(field: protobuf.Field): Member {
  const words = [
    field.options?.['proto3_optional'] ? 'optional' : field.partOf && `oneof ${field.partOf.name}`,
    field.repeated && 'repeated',
    field instanceof protobuf.MapField && `map from ${field.keyType} to`,
    `${field.type} = ${field.id}`,
  ];
  return [field.name, words.filter(Boolean).join(' '), field.required];
}

function protoMethod({
  name,
  requestStream,
  requestType,
  responseStream,
  responseType,
}: protobuf.Method): Member {
  return [
    name,
    `${requestStream ? 'stream ' : ''}${requestType} returns ${responseStream ? 'stream ' : ''}${responseType}`,
  ];
}

/** Includes the messages between nodes and on disk, because rolling upgrades and old data depend on them. */
export function protoSurface(item: protobuf.ReflectionObject): Surface {
  const surface: Surface = {};
  const name = item.fullName.slice(1);
  if (item instanceof protobuf.Service)
    surface[name] = objectOf(item.methodsArray.map(protoMethod), 'service');
  if (item instanceof protobuf.Type)
    surface[name] = { type: 'message', takes: objectOf(item.fieldsArray.map(protoField)) };
  if (item instanceof protobuf.Enum)
    surface[name] = objectOf(
      Object.entries(item.values).map(([value, id]) => [value, String(id)]),
      'enum',
    );
  return Object.assign(
    surface,
    ...(item instanceof protobuf.Namespace ? item.nestedArray.map(protoSurface) : []),
  );
}

function cliValues({ variadic, argChoices }: Argument | Option): Shape[] {
  return (variadic ? ['value', 'values'] : ['value']).map((type) =>
    argChoices ? { type, enum: argChoices } : type,
  );
}

function cliOption(option: Option): Member[] {
  const shape = unionOf([
    ...(option.required ? [] : ['flag']),
    ...(option.required || option.optional ? cliValues(option) : []),
  ]);
  const isRequired = option.mandatory && option.defaultValue === undefined;
  return [option.long, option.short, option.envVar]
    .filter((name) => name !== undefined)
    .map((name, at) => [name, shape, isRequired && at === 0]);
}

/** Includes aliases and hidden commands and options, because they keep former names working. */
export function cliSurface(command: Command, path = command.name()): Surface {
  const takes = objectOf([
    ...command.registeredArguments.map(
      (each, at): Member => [`argument ${at + 1}`, unionOf(cliValues(each)), each.required],
    ),
    ...command.options.flatMap(cliOption),
  ]);
  const children = command.commands.flatMap((child) =>
    [child.name(), ...child.aliases()].map((name) => cliSurface(child, `${path} ${name}`)),
  );
  return Object.assign({ [path]: { takes } }, ...children);
}

type JsonSchema = z.core.JSONSchema.JSONSchema;

function jsonShape(schema: JsonSchema | boolean = true): Shape {
  if (typeof schema === 'boolean') return 'any';
  const { $ref, type = 'any', properties = {}, required = [], anyOf = schema.oneOf } = schema;
  if (schema.allOf || schema.prefixItems)
    throw new Error(`an intersection or tuple cannot be recorded: ${JSON.stringify(schema)}`);
  if ($ref) return { $ref };
  if (anyOf) return unionOf(anyOf.map(jsonShape));
  if (Array.isArray(type)) return unionOf(type.map((each) => jsonShape({ ...schema, type: each })));
  if (schema.enum || 'const' in schema) return { type, enum: schema.enum ?? [schema.const] };
  const members = Object.entries(properties).map(
    ([name, each]): Member => [name, jsonShape(each), required.includes(name)],
  );
  const element = schema.items ?? schema.additionalProperties;
  if (element) members.push(['*', jsonShape(element as JsonSchema)]);
  if (schema.propertyNames) members.push(['keys', jsonShape(schema.propertyNames)]);
  return members.length > 0 ? objectOf(members, type) : type;
}

export const configSurface = (schema: z.ZodType): Surface => ({
  'cluster.yaml': { takes: jsonShape(z.toJSONSchema(schema, { io: 'input' })) },
});

interface HttpMessage {
  readonly $ref?: string;
  readonly required?: boolean;
  readonly headers?: Record<string, { schema?: JsonSchema }>;
  readonly content?: Record<string, { schema?: JsonSchema }>;
}

export interface Operation {
  readonly security?: readonly object[];
  readonly parameters?: readonly { name: string; in: string; required?: boolean; schema: JsonSchema }[];
  readonly requestBody?: HttpMessage;
  readonly responses: Record<string, HttpMessage>;
}

export interface OpenApi {
  readonly paths: Record<string, Record<string, Operation>>;
  readonly components: { schemas: Record<string, JsonSchema>; responses: Record<string, HttpMessage> };
}

const httpMessage = ({ $ref, headers, content }: HttpMessage): Shape =>
  $ref
    ? { $ref }
    : objectOf(
        Object.entries({ ...headers, ...content }).map(([name, { schema }]) => [name, jsonShape(schema)]),
      );

function httpOperation({ security = [], parameters = [], requestBody, responses }: Operation): Shape {
  const inputs = parameters.map(
    (each): Member => [`${each.in} ${each.name}`, jsonShape(each.schema), each.required],
  );
  inputs.push(['token', 'string', security.length > 0]);
  if (requestBody) inputs.push(['body', httpMessage(requestBody), requestBody.required]);
  return {
    takes: objectOf(inputs),
    ...objectOf(Object.entries(responses).map(([status, each]) => [status, httpMessage(each)])),
  };
}

export function httpSurface({ paths, components }: OpenApi): Surface {
  return Object.fromEntries([
    ...Object.entries(paths).flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, each]) => [
        `${method.toUpperCase()} ${path}`,
        httpOperation(each),
      ]),
    ),
    ...Object.entries(components.schemas).map(([name, each]) => [
      `#/components/schemas/${name}`,
      jsonShape(each),
    ]),
    ...Object.entries(components.responses).map(([name, each]) => [
      `#/components/responses/${name}`,
      httpMessage(each),
    ]),
  ]);
}
