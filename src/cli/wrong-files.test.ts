/** Gives each option that names an input file the wrong files that users pass, none of which is a bug in railkv. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../env/testing/temporary-folder.js';
import { EXIT } from '../proto/exit-codes.js';
import { runWith } from './testing/fakes.js';

const FEED = [
  'timetable',
  'import',
  'examples/sample-feed',
  '--dry-run',
  '--from',
  '2027-01-04',
  '--days',
  '1',
];

/** The commands that read YAML, with the file as their last argument. */
const YAML_COMMANDS = [
  ['init', '--config'],
  ['status', '--config'],
  ['config', 'cache', '--config'],
  ['deploy', '--dry-run', '--config'],
  ['fares', 'show', '--config'],
  ['backup', 'list', '--config'],
  ['serve', '--node', 'n1', '--config'],
  ['services', '--config'],
  ['web', '--config'],
  [...FEED, '--layout'],
];

const OTHER_COMMANDS = [
  ['fares', 'show'],
  ['timetable', 'import', '--dry-run', '--from', '2027-01-04'],
  [...FEED, '--opens-days', '3', '--opens-table'],
  ['cert', 'show'],
  ['check', 'RK1.x', '--train', 'G1', '--keys'],
  ['check', 'RK1.x', '--list'],
  ['recover', 'apply'],
];

const WRONG_YAML = {
  'an unquoted wildcard': 'hosts: [*.example]\n',
  'an alias within its own value': 'nodes: &a [*a]\n',
  'deep nesting': `nodes: ${'['.repeat(20_000)}`,
  'a duplicate key': 'nodes: []\nnodes: []\n',
};

const WRONG_FILES = {
  ...WRONG_YAML,
  nothing: '',
  null: 'null\n',
  'a list': '[null]\n',
  'empty sections':
    'cluster:\nnodes: [null, 5]\nservices: 5\nweb: []\nbackup: x\ndeploy:\nsecurity: [1]\nlayouts:\n',
  'an image': Buffer.from('89504e470d0a1a0a0000000d49484452', 'hex'),
  'half an archive': 'PK\x03\x04\x14\x00',
  'a folder': undefined,
};

function written(content: string | Buffer | undefined): string {
  const path = join(temporaryFolder(), 'input');
  if (content === undefined) mkdirSync(path);
  else writeFileSync(path, content);
  return path;
}

describe.each([...YAML_COMMANDS, ...OTHER_COMMANDS].map((args) => [args.join(' '), args] as const))(
  '%s',
  (_name, args) => {
    it('exits with 2 and names the file, whatever the file contains', async () => {
      const wrong: string[] = [];
      for (const [what, content] of Object.entries(WRONG_FILES)) {
        const path = written(content);
        const { code, stderr } = await runWith([...args, path]);
        const place = YAML_COMMANDS.includes(args) && what in WRONG_YAML ? /input:\d+:\d+/ : /input/;
        if (code !== EXIT.usage || !place.test(stderr) || stderr.includes('it Invalid'))
          wrong.push(`${what}: ${code} ${stderr.slice(0, 300)}`);
      }
      expect(wrong).toEqual([]);
    });
  },
);
