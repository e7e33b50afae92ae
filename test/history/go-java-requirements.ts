/** Finds out whether this machine can build the Go and Java programs of docs/grpc.md. */
import { spawnSync } from 'node:child_process';

/** The Debian packages, each with a shell command that succeeds if it is installed. */
const PACKAGES: Readonly<Record<string, string>> = {
  'protobuf-compiler': 'command -v protoc',
  'libprotobuf-dev': 'test -e /usr/include/google/protobuf/duration.proto',
  'golang-go': 'command -v go',
  'protoc-gen-go': 'command -v protoc-gen-go',
  'protoc-gen-go-grpc': 'command -v protoc-gen-go-grpc',
  'golang-google-grpc-dev': 'test -e /usr/share/gocode/src/google.golang.org/grpc',
  'golang-github-golang-protobuf-1-5-dev': 'test -e /usr/share/gocode/src/github.com/golang/protobuf',
  'openjdk-17-jdk-headless': 'command -v javac',
  'protobuf-compiler-grpc-java-plugin': 'command -v grpc_java_plugin',
  'libgrpc-java': 'test -e /usr/share/java/grpc-api.jar',
  'libprotobuf-java': 'test -e /usr/share/java/protobuf.jar',
  'libgoogle-common-protos-java': 'test -e /usr/share/java/proto-google-common-protos.jar',
  'libguava-java': 'test -e /usr/share/java/guava.jar',
  'libnetty-java': 'test -e /usr/share/java/netty-codec-http2.jar',
  'libperfmark-java': 'test -e /usr/share/java/perfmark-api.jar',
  'libgeronimo-annotation-1.3-spec-java': 'test -e /usr/share/java/geronimo-annotation-1.3-spec.jar',
};

/** Returns what is missing, as the end of a sentence that begins with "it needs", or undefined if nothing is. */
export function missingForGoAndJava(): string | undefined {
  const absent = Object.entries(PACKAGES)
    .filter(([, command]) => spawnSync('/bin/sh', ['-c', command]).status !== 0)
    .map(([name]) => name);
  return absent.length === 0 ? undefined : `these Debian packages: ${absent.join(' ')}`;
}
