/** The entry point of `npm run bench`. One flag selects the benchmark, and the other flags are passed to it. */
import { developmentCommand } from '../test/command-line.js';

const BENCHMARKS: Readonly<Record<string, string>> = {
  cpu: 'CPU a sale of three nodes and their buyers in one process; the one that runs when none is named',
  builds: 'two builds at the same time, with the CPU of each kind of process; --against TREE also selects it',
  day: 'a national sale day: random searches and paid orders through the gateway, an overload and an audit',
  peers: 'railkv beside etcd, Redis, PostgreSQL and MariaDB',
  features: 'the CPU of each feature through each interface, on a small input and a hundred times as much',
  sustained: 'the rate over time while the data grows to many times the cache',
  overload: 'what a cluster does when more is asked of it than it can',
  opening: 'the first seconds of a sale against the warm rate, after a start and after idle minutes',
  neighbours: 'what a flood on one train costs the other lines of its group',
  turns: 'the longest turn of the event loop for each command and read, on the largest run and keys',
  failover: 'how long a line sells nothing when its leader is killed',
  sale: 'purchases a second of three nodes, in processes of their own',
  query: 'queries a second, likewise',
  web: 'cached searches and paid orders through the web gateway, beside node:http and the SDK',
  itineraries: 'CPU, memory and latency of the search for journeys with changes, on a GTFS feed',
  rpc: 'CPU of the SDK and of a node at its gRPC side, with no store behind it',
  scheduler: 'what placement decides for large clusters, and how long that takes',
  'backup-size': 'requests, time and memory of list, restore and prune on a generated backup of many days',
};

const given = process.argv.slice(2);
const named = Object.keys(BENCHMARKS).find((name) => given.includes(`--${name}`));
const isComparison = (named ?? 'cpu') === 'cpu' && given.some((flag) => flag.startsWith('--against'));
if (named === undefined && !isComparison && given.some((flag) => flag === '--help' || flag === '-h')) {
  const door = developmentCommand('bench')
    .description('Benchmarks of railkv. Each has options of its own: npm run bench -- --cpu --help')
    .usage('[--BENCHMARK] [its options]');
  for (const [name, description] of Object.entries(BENCHMARKS)) door.option(`--${name}`, description);
  door.help();
}
process.argv.splice(2, given.length, ...given.filter((flag) => flag !== `--${named}`));
await import(`./${isComparison ? 'builds' : (named ?? 'cpu')}.js`);
