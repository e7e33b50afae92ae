// The project's own rules for Oxlint: the allowed imports between folders, and the ban on I/O in deterministic code.
// .oxlintrc.json names the files that each rule applies to.
import { dirname, relative, resolve, sep } from 'node:path';

/** The lowest folders of src, each with the folders that it may import. */
const BASE = { env: [], proto: ['env'], rules: ['env', 'proto'], raft: ['env'] };
const SHARED = ['env', 'proto', 'rules'];

/** The other folders of src, each with the folders that it may import in addition to SHARED. */
const ARROWS = {
  edge: [],
  text: [],
  store: ['raft'],
  shard: ['raft', 'store'],
  client: [],
  server: ['raft', 'store', 'shard', 'client', 'edge', 'text'],
  'railway/config': ['server', 'edge', 'text'],
  'railway/sales': ['client', 'text'],
  'railway/services': ['railway/sales', 'railway/fares', 'client', 'edge', 'text'],
  'railway/timetable': ['client', 'text'],
  'railway/fares': ['railway/timetable', 'client', 'text'],
  health: ['client', 'text'],
  'railway/web': ['railway/sales', 'health', 'client', 'edge', 'text'],
  'ops/config': ['railway/config', 'server', 'shard', 'edge', 'text'],
  'ops/local-cluster': [
    'ops/config',
    'railway/config',
    'health',
    'client',
    'server',
    'store',
    'edge',
    'text',
  ],
  'ops/deploy': [
    'ops/config',
    'railway/config',
    'ops/local-cluster',
    'client',
    'server',
    'store',
    'edge',
    'text',
  ],
  'ops/recovery': ['ops/backup', 'ops/local-cluster', 'client', 'server', 'shard', 'store', 'raft', 'text'],
  'ops/backup': [
    'ops/config',
    'ops/local-cluster',
    'railway/services',
    'client',
    'server',
    'shard',
    'store',
    'raft',
    'text',
  ],
  'ops/launch': [
    'ops/backup',
    'ops/config',
    'railway/config',
    'ops/deploy',
    'ops/local-cluster',
    'railway/web',
    'health',
    'railway/services',
    'railway/sales',
    'railway/fares',
    'client',
    'server',
    'store',
    'edge',
    'text',
  ],
  cli: [
    'ops/launch',
    'ops/backup',
    'ops/recovery',
    'railway/sales',
    'ops/deploy',
    'ops/local-cluster',
    'health',
    'railway/fares',
    'railway/timetable',
    'client',
    'text',
  ],
};

/** Returns the folder of ARROWS that contains a file. railway/ and ops/ only group such folders. */
function folderOf(path) {
  const [first, second] = relative(resolve(import.meta.dirname, '../src'), path).split(sep);
  return first === 'railway' || first === 'ops' ? `${first}/${second}` : first;
}

/** Enforces ARROWS on resolved paths, because a subfolder such as launch/web may have the name of a folder of src. */
const importsDownward = {
  create(context) {
    const folder = folderOf(context.filename);
    const allowed = BASE[folder] ?? [...(ARROWS[folder] ?? []), ...SHARED];
    const check = ({ source }) => {
      if (!source?.value?.startsWith('.')) return;
      const target = folderOf(resolve(dirname(context.filename), source.value));
      // Only the typed calls of a node use the SDK.
      if (folder === 'server' && target === 'client' && !context.filename.includes(`${sep}typed${sep}`))
        context.report({ node: source, message: 'In src/server, only typed/ may import client.' });
      // The SDK limits its searches with the same class as the servers. That file imports nothing.
      if (folder === 'client' && source.value.endsWith('/edge/admission/delay-limit.js')) return;
      // The consensus core shares the formulas of the quorums. That file imports nothing.
      if (folder === 'raft' && source.value.endsWith('/rules/quorums.js')) return;
      if (target === folder || target === '..' || allowed.includes(target)) return;
      const message = `src/${folder} may import only: ${allowed.join(', ') || 'no other folder of src'}.`;
      context.report({ node: source, message });
    };
    return { 'ImportDeclaration, ImportExpression, ExportAllDeclaration, ExportNamedDeclaration': check };
  },
};

/** The layers of src/server/host, lowest first. A layer may import only earlier ones. All may import the files in host/ itself. */
const HOST = ['replica', 'peers', 'commands', 'outbox', 'state', 'membership', 'placement', 'node'];
const layerOf = (path) => relative(resolve(import.meta.dirname, '../src/server/host'), path).split(sep)[0];

const hostLayers = {
  create(context) {
    const layer = layerOf(context.filename);
    const check = ({ source }) => {
      if (!HOST.includes(layer) || !source?.value?.startsWith('.')) return;
      const target = layerOf(resolve(dirname(context.filename), source.value));
      if (HOST.indexOf(target) <= HOST.indexOf(layer)) return;
      const message = `src/server/host/${layer} is a lower layer than ${target} and must not import it. Pass the dependency as a parameter.`;
      context.report({ node: source, message });
    };
    return { 'ImportDeclaration, ImportExpression, ExportAllDeclaration, ExportNamedDeclaration': check };
  },
};

const deterministic = {
  create(context) {
    const forbid = (message) => (node) => context.report({ node, message });
    return {
      "NewExpression[callee.name='Date'][arguments.length=0]": forbid('Use an injected Clock.'),
      'ImportDeclaration[source.value=/^node:(fs|net|http|http2|tls|dgram|timers|os|child_process|worker_threads|crypto|process)/]':
        forbid('Use an injected disk, network or clock.'),
      'ImportDeclaration[source.value=/^(level|classic-level|@grpc|@nats-io|nodemailer)/]': forbid(
        'Only adapters may access the disk and the network.',
      ),
    };
  },
};

export default {
  meta: { name: 'railkv' },
  rules: { 'imports-downward': importsDownward, 'host-layers': hostLayers, deterministic },
};
