// Biome handles formatting and the fast lint rules. This file has the rules that need type information, the allowed imports
// between folders, and the rules that keep the core deterministic.
import { dirname, relative, resolve, sep } from 'node:path';
import tseslint from 'typescript-eslint';

/** The folders of src, each with the folders that it may import. */
const ARROWS = {
  env: [],
  proto: ['env'],
  edge: ['env', 'proto'],
  text: ['env', 'proto'],
  raft: ['env'],
  store: ['raft', 'env', 'proto'],
  shard: ['raft', 'store', 'env', 'proto'],
  client: ['env', 'proto'],
  server: ['raft', 'store', 'shard', 'client', 'edge', 'text', 'env', 'proto'],
  'railway/config': ['server', 'edge', 'text', 'env', 'proto'],
  'railway/sales': ['client', 'text', 'env', 'proto'],
  'railway/services': ['railway/sales', 'railway/fares', 'client', 'edge', 'text', 'env', 'proto'],
  'railway/timetable': ['client', 'text', 'env', 'proto'],
  'railway/fares': ['railway/timetable', 'client', 'text', 'env', 'proto'],
  health: ['client', 'text', 'env', 'proto'],
  'railway/web': ['railway/sales', 'health', 'client', 'edge', 'text', 'env', 'proto'],
  'ops/config': ['railway/config', 'server', 'shard', 'edge', 'text', 'env', 'proto'],
  'ops/local-cluster': [
    'ops/config',
    'railway/config',
    'health',
    'client',
    'server',
    'store',
    'edge',
    'text',
    'env',
    'proto',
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
    'env',
    'proto',
  ],
  'ops/recovery': ['ops/local-cluster', 'client', 'server', 'store', 'raft', 'text', 'env', 'proto'],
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
    'env',
    'proto',
  ],
  'ops/launch': [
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
    'env',
    'proto',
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
    'env',
    'proto',
  ],
};

/** Returns the folder of ARROWS that contains a file. railway/ and ops/ only group such folders. */
function folderOf(path) {
  const [first, second] = relative(resolve(import.meta.dirname, 'src'), path).split(sep);
  return first === 'railway' || first === 'ops' ? `${first}/${second}` : first;
}

/** Enforces ARROWS on resolved paths, because a subfolder such as launch/web may have the name of a folder of src. */
const importsDownward = {
  create(context) {
    const folder = folderOf(context.filename);
    const allowed = ARROWS[folder] ?? [];
    const check = ({ source }) => {
      if (!source?.value?.startsWith('.')) return;
      const target = folderOf(resolve(dirname(context.filename), source.value));
      // Only the typed calls of a node use the SDK.
      if (folder === 'server' && target === 'client' && !context.filename.includes(`${sep}typed${sep}`))
        context.report({ node: source, message: 'In src/server, only typed/ may import client.' });
      // The SDK limits its searches with the same class as the servers. That file imports nothing.
      if (folder === 'client' && source.value.endsWith('/edge/admission/delay-limit.js')) return;
      if (target === folder || target === '..' || allowed.includes(target)) return;
      const message = `src/${folder} may import only: ${allowed.join(', ') || 'no other folder of src'}.`;
      context.report({ node: source, message });
    };
    return { 'ImportDeclaration, ImportExpression, ExportAllDeclaration, ExportNamedDeclaration': check };
  },
};

const arrows = {
  files: ['src/**/*.ts'],
  // The tests of these folders may use the fakes of the folders above them, and check their output.
  ignores: ['src/{railway/timetable,railway/sales,health,ops/local-cluster,ops/launch}/**/*.test.ts'],
  plugins: { railkv: { rules: { 'imports-downward': importsDownward } } },
  rules: { 'railkv/imports-downward': 'error' },
};

/** The layers of src/server/host, lowest first. A layer may import only earlier ones. All may import the files in host/ itself. */
const HOST = ['replica', 'peers', 'commands', 'outbox', 'state', 'membership', 'placement', 'node'];
const hostArrows = HOST.map((folder, at) => ({
  files: [`src/server/host/${folder}/**/*.ts`],
  ignores: ['**/*.test.ts'],
  rules: {
    'no-restricted-imports': [
      'error',
      {
        patterns: [
          ...HOST.slice(at + 1).map((above) => ({
            group: [`**/${above}/*.js`, '!**/shard/**', '!**/store/**'],
            message: `src/server/host/${folder} is a lower layer than ${above} and must not import it. Pass the dependency as a parameter.`,
          })),
        ],
      },
    ],
  },
}));

/** Globals that deterministic code must not use. It takes its clock, randomness, disk and network as parameters. */
const AMBIENT = [
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'performance',
  'fetch',
  'crypto',
  'process',
];
const purity = {
  files: [
    'src/raft/**/*.ts',
    'src/store/**/*.ts',
    'src/shard/**/*.ts',
    'src/ops/recovery/{carry-out,loss,offline,plan,survey}.ts', // the simulator runs these
    'src/edge/**/*.ts',
    'src/server/**/*.ts',
    'src/client/**/*.ts',
    'src/railway/sales/**/*.ts',
    'src/railway/services/**/*.ts',
    'src/railway/web/**/*.ts',
  ],
  ignores: [
    '**/*.test.ts',
    'src/store/level/**', // the LevelDB and file adapters, which are the only store code that accesses a disk
    'src/edge/{grpc,http}/**',
    'src/server/transport/**',
    'src/server/grpc/**',
    'src/server/relay/**',
    'src/server/http/**',
    'src/server/main/**',
    'src/client/grpc/**', // the channel adapter of the SDK
    'src/railway/services/{grpc,http,nats,smtp,main}/**',
    'src/railway/services/payments/sandbox/main/**',
    'src/railway/web/{identity,main}/**', // the listeners, and the adapters for cookies, tokens and the identity provider
    'src/railway/services/payments/{stripe,alipay,testing/fakes}/**', // the adapters of the providers' SDKs, and the servers that imitate the providers
  ],
  rules: {
    'no-restricted-globals': ['error', ...AMBIENT],
    'no-restricted-properties': [
      'error',
      { object: 'Date', property: 'now', message: 'Use an injected Clock.' },
      { object: 'Math', property: 'random', message: 'Use an injected Random.' },
    ],
    'no-restricted-syntax': [
      'error',
      {
        selector: "NewExpression[callee.name='Date'][arguments.length=0]",
        message: 'Use an injected Clock.',
      },
      {
        selector:
          'ImportDeclaration[source.value=/^node:(fs|net|http|http2|tls|dgram|timers|os|child_process|worker_threads|crypto|process)/]',
        message: 'Use an injected disk, network or clock.',
      },
      {
        selector: 'ImportDeclaration[source.value=/^(level|classic-level|@grpc|@nats-io|nodemailer)/]',
        message: 'Only adapters may access the disk and the network.',
      },
    ],
  },
};

export default tseslint.config(
  {
    ignores: [
      'dist/**',
      'node_modules/**',
      'src/proto/generated/**',
      'scripts/**',
      'coverage/**',
      '*.js',
      '.railkv/**',
    ],
  },
  {
    files: ['src/**/*.ts', 'test/**/*.ts', 'bench/**/*.ts', 'examples/**/*.ts'],
    extends: [tseslint.configs.base],
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    rules: {
      '@typescript-eslint/no-floating-promises': 'error',
      '@typescript-eslint/no-misused-promises': 'error',
      '@typescript-eslint/await-thenable': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true },
      ],
      '@typescript-eslint/only-throw-error': 'error',
      '@typescript-eslint/no-unnecessary-type-assertion': 'error',
    },
  },
  arrows,
  ...hostArrows,
  purity,
);
