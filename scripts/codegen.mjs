// Generates src/proto/generated/index.{js,d.ts}, the only protobuf codec, from proto/railkv/v1/*.proto with protobufjs.
// With --check, it writes nothing and fails if the committed files are out of date.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const check = process.argv.includes('--check');
const protoDir = join(root, 'proto');
const protos = readdirSync(join(protoDir, 'railkv/v1'))
  .filter((name) => name.endsWith('.proto'))
  .sort()
  .map((name) => join(protoDir, 'railkv/v1', name))
  .concat(['status', 'error_details'].map((name) => join(protoDir, `google/rpc/${name}.proto`)));
const out = mkdtempSync(join(tmpdir(), 'railkv-codegen-'));
const bin = (name) => join(root, 'node_modules/protobufjs-cli/bin', name);
const js = join(out, 'index.js');
const flags = [
  '--force-number',
  '--no-verify',
  '--no-convert',
  '--no-delimited',
  '--no-typeurl',
  '--no-service',
];

/** Removes redundant checks from the generated codec. Each of them costs more than encoding or decoding the field that it guards. */
function trimmed(code) {
  return (
    code
      // A message inherits only default values. hasOwnProperty is therefore redundant before a comparison with the default, and
      // for a field whose default is null.
      .replaceAll(/\$Object\.hasOwnProperty\.call\(message, "\w+"\) && /g, '')
      .replaceAll(/ && \$Object\.hasOwnProperty\.call\(message, "\w+"\)(?=\)\n +\$root\.)/g, '')
      // Setting a oneof's case deletes all of its other members. Skip that for the first member of a new message, which has no
      // others.
      .replaceAll(/let end, message(.*?)return message;/gs, (decoder, body) => {
        const guarded = body.replaceAll(/message\.\w+ = "\w+";/g, 'if (members++ || _target) $&');
        return guarded === body ? decoder : `let members = 0, end, message${guarded}return message;`;
      })
  );
}

/**
 * Declares the nested messages of a class as classes too, because `decode` fills them with defaults as it does the outer message.
 * `pb.Order` is then the type of a decoded order at every depth, and `pb.Order.$Properties` the type of one that is to be encoded.
 */
function deeplyDecoded(declarations) {
  return declarations.replaceAll(/^( *)class \w+ \{$.*?^\1\}$/gms, (body) =>
    body.replaceAll(/^( *\w+\??: \(?[\w.]+)\.\$Properties/gm, '$1'),
  );
}

try {
  execFileSync(process.execPath, [
    bin('pbjs'),
    '-t',
    'static-module',
    '-w',
    'esm',
    ...flags,
    '-p',
    protoDir,
    '-o',
    js,
    ...protos,
  ]);
  const code = readFileSync(js, 'utf8').replace('"protobufjs/minimal.js"', '"../protobuf.js"');
  writeFileSync(js, trimmed(code));
  const types = join(out, 'index.d.ts');
  execFileSync(process.execPath, [bin('pbts'), '-o', types, js]);
  writeFileSync(types, deeplyDecoded(readFileSync(types, 'utf8')));
  for (const name of ['index.js', 'index.d.ts']) {
    const made = `// Made by scripts/codegen.mjs from proto/. Not to be edited.\n${readFileSync(join(out, name), 'utf8')}`;
    const target = join(root, 'src/proto/generated', name);
    if (!check) writeFileSync(target, made);
    else if (readFileSync(target, 'utf8') !== made) {
      console.error(
        `src/proto/generated/${name} is out of date with proto/: run "npm run codegen" and commit the result`,
      );
      process.exitCode = 1;
    }
  }
} finally {
  rmSync(out, { recursive: true });
}
