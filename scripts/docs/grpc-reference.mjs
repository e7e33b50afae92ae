// Renders the client-facing gRPC services, and the messages that they use, as one Markdown page.
// The usual generator, protoc-gen-doc, needs protoc and a Go binary. protobufjs already parses the files with their comments.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import protobuf from 'protobufjs';

/** Only nodes may call this service. */
const INTERNAL_SERVICE = 'Peer';
/** Requests carry this message as bytes, so no field refers to its type. */
const ENCODED_MESSAGE = 'Command';

const INTRODUCTION = `# gRPC reference

This page lists the services of the package \`railkv.v1\` that clients can call. The proto files are in [proto/](../../proto), and the
listeners support server reflection and \`grpc.health.v1\`.

- The order, payment and notification processes serve \`Orders\`, \`Payments\`, \`Notifications\` and \`Calls\`. Nodes serve the others, on
  their client address.
- Without TLS, name the caller in the metadata \`x-railkv-caller\`. With TLS, use a [certificate or a token](../security.md#giving-access).
- [errors.md](../errors.md) describes the error model, and says which errors can be retried.
- \`Keys\` and \`Sales\` can be [called at any node](../grpc.md). A client of \`Tickets\`, \`Kv\` and \`Changes\` has to route each call to its
  group, and to retry a command with the same request id. [The SDK](../client.md) does both.
- [Names in the API](glossary.md#names-in-the-api) explains unusual names.
`;

function load(root) {
  const protos = new protobuf.Root();
  protos.resolvePath = (_, target) => join(root, 'proto', target);
  const files = readdirSync(join(root, 'proto/railkv/v1')).map((name) => `railkv/v1/${name}`);
  protos.loadSync(files.sort(), { keepCase: true, alternateCommentMode: true }).resolveAll();
  return protos.lookup('railkv.v1');
}

const nameOf = (type) => type.fullName.replace('.railkv.v1.', '');
const byName = (a, b) => (nameOf(a) < nameOf(b) ? -1 : 1);
const link = (type) => `[${nameOf(type)}](#${nameOf(type).toLowerCase().replaceAll('.', '')})`;
const prose = (comment) => (comment ?? '').replaceAll(/\s+/g, ' ').replaceAll(/[|<]/g, '\\$&').trim();

function section(item, columns, rows) {
  const table = [columns, columns.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`);
  const parts = [
    `### ${nameOf(item)}`,
    prose(item.comment),
    rows.length > 0 ? table.join('\n') : 'It has no fields.',
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function serviceSection(service) {
  const rows = service.methodsArray.map((method) => [
    `\`${method.name}\``,
    `${method.requestStream ? 'stream of ' : ''}${link(method.resolvedRequestType)}`,
    `${method.responseStream ? 'stream of ' : ''}${link(method.resolvedResponseType)}`,
    prose(method.comment),
  ]);
  return section(service, ['method', 'request', 'response', 'description'], rows);
}

function fieldType(field) {
  const type = field.resolvedType ? link(field.resolvedType) : field.type;
  if (field.map) return `map from ${field.keyType} to ${type}`;
  if (field.repeated) return `repeated ${type}`;
  if (field.options?.proto3_optional) return `optional ${type}`;
  return field.partOf ? `${type} (oneof \`${field.partOf.name}\`)` : type;
}

function typeSection(type) {
  if (type instanceof protobuf.Enum) {
    const rows = Object.entries(type.values).map(([name, id]) => [
      `\`${name}\``,
      id,
      prose(type.comments[name]),
    ]);
    return section(type, ['value', 'number', 'description'], rows);
  }
  const rows = type.fieldsArray.map((field) => [
    `\`${field.name}\``,
    field.id,
    fieldType(field),
    prose(field.comment),
  ]);
  return section(type, ['field', 'number', 'type', 'description'], rows);
}

export function grpcReference(root) {
  const api = load(root);
  const services = api.nestedArray
    .filter((item) => item instanceof protobuf.Service && item.name !== INTERNAL_SERVICE)
    .sort(byName);
  const methods = services.flatMap((service) => service.methodsArray);
  const types = new Set([
    api.lookupType(ENCODED_MESSAGE),
    ...methods.flatMap((method) => [method.resolvedRequestType, method.resolvedResponseType]),
  ]);
  // Iterating over a Set also visits the members that are added meanwhile.
  for (const type of types)
    for (const { resolvedType } of type.fieldsArray ?? []) if (resolvedType) types.add(resolvedType);
  return [
    INTRODUCTION,
    `## Services\n\n${services.map(link).join(', ')}\n`,
    ...services.map(serviceSection),
    '## Messages and enums\n',
    ...[...types].sort(byName).map(typeSection),
  ].join('\n');
}
