/** gRPC server reflection, so that tools such as grpcurl can list and call every method without the .proto files. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Server } from '@grpc/grpc-js';
import { loadSync, type PackageDefinition } from '@grpc/proto-loader';
import { ReflectionService } from '@grpc/reflection';
import { protoPath as healthProto } from 'grpc-health-check';
import descriptors, { type IDescriptorProto } from 'protobufjs/ext/descriptor.js';

const HEALTH = 'grpc.health.v1.Health';
/** protobufjs describes each package as one file. This one has google.protobuf.Duration. */
const WELL_KNOWN_TYPES = 'google_protobuf.proto';

/** Finds the proto directory beside package.json by searching upwards, which works from both src/ and dist/. */
function protoDirectory(from: string = dirname(fileURLToPath(import.meta.url))): string {
  if (existsSync(join(from, 'proto/railkv/v1'))) return join(from, 'proto');
  const parent = dirname(from);
  if (parent === from)
    throw new Error('the proto directory is missing from this installation: install railkv again');
  return protoDirectory(parent);
}

/** @param services The full names of the gRPC services that the server offers. */
export function addReflection(server: Pick<Server, 'addService'>, services: readonly string[]): void {
  const directory = protoDirectory();
  const files = readdirSync(join(directory, 'railkv/v1'))
    .filter((name) => name.endsWith('.proto'))
    .sort()
    .map((name) => `railkv/v1/${name}`);
  const definitions = {
    ...withFiles(
      loadSync([...files, 'google/rpc/error_details.proto'], { includeDirs: [directory], keepCase: true }),
    ),
    ...withFiles(loadSync(healthProto, { keepCase: true })),
  };
  new ReflectionService(definitions, { services: [...services, HEALTH] }).addToServer(server);
}

/**
 * Keeps only one definition, with its file descriptors corrected. One is enough because each definition carries the descriptors
 * of all files, and the reflection service would decode them again for every definition.
 */
function withFiles(definitions: PackageDefinition): PackageDefinition {
  for (const [name, definition] of Object.entries(definitions)) {
    const files = definition.fileDescriptorProtos;
    if (!Array.isArray(files)) continue; // a service
    definition.fileDescriptorProtos = files.map(asSpecified);
    return { [name]: definition };
  }
  return {};
}

/**
 * Corrects three deviations of protobufjs from google/protobuf/descriptor.proto, because clients that validate descriptors would
 * reject the whole file. The entry type of a map field `seat_labels` must be named SeatLabelsEntry, not Seat_labels. The `end` of
 * a reserved range must be exclusive. A file must list its imports, and only the standard error details use a type of another package.
 *
 * Fields get no `json_name`, because it would rename the JSON fields that scripts read from grpcurl.
 */
function asSpecified(bytes: Buffer): Buffer {
  const file = descriptors.FileDescriptorProto.decode(bytes);
  for (const message of file.messageType) correct(message);
  if (file.package === 'google.rpc') file.dependency = [WELL_KNOWN_TYPES];
  return Buffer.from(descriptors.FileDescriptorProto.encode(file).finish());
}

/**
 * Marks the `optional` fields, which protobufjs describes only as members of a oneof with the name `_field`. Such synthetic oneofs must
 * follow all real ones.
 */
function markOptional(message: IDescriptorProto): void {
  const declared = message.oneofDecl ?? [];
  const synthetic = declared.filter(({ name }) => name?.startsWith('_'));
  message.oneofDecl = [...declared.filter((oneof) => !synthetic.includes(oneof)), ...synthetic];
  for (const field of message.field ?? []) {
    const oneof = Object.hasOwn(field, 'oneofIndex') ? declared[field.oneofIndex ?? 0] : undefined;
    if (oneof === undefined) continue;
    field.oneofIndex = message.oneofDecl.indexOf(oneof);
    if (synthetic.includes(oneof)) field.proto3Optional = true;
  }
}

function correct(message: IDescriptorProto): void {
  markOptional(message);
  for (const range of message.reservedRange ?? []) range.end = (range.end ?? 0) + 1;
  for (const nested of message.nestedType ?? []) {
    correct(nested);
    if (nested.options?.mapEntry !== true) continue;
    const field = message.field?.find(({ typeName }) => typeName === nested.name);
    if (!field?.name) continue;
    nested.name = `${field.name.replaceAll(/(?:^|_)([a-z0-9])/g, (_, letter: string) => letter.toUpperCase())}Entry`;
    field.typeName = nested.name;
  }
}
