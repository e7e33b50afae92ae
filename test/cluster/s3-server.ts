/** A real S3 server, SeaweedFS, on loopback. Its clients always get an endpoint and credentials, so they contact no other address. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadS3Client, type S3Settings } from '../../src/ops/backup/continuous/s3-target.js';
import { lacksProgram } from '../prerequisites.js';
import { freePorts } from './node-processes.js';
import { ServerProcess } from './server-process.js';

export const lacksS3 = (): boolean => lacksProgram('weed version');

const CREDENTIALS = { accessKeyId: 'railway', secretAccessKey: 'a-secret-for-tests' };
const PORT_FLAGS = ['s3', 'master', 'volume', 'filer'].flatMap((part) => [
  `-${part}.port`,
  `-${part}.port.grpc`,
]);

export interface S3Server {
  readonly server: ServerProcess;
  readonly settings: S3Settings;
  /** The keys of the cluster file's `backup` section that name this server. */
  readonly section: { readonly to: string; readonly endpoint: string; readonly credentialsFrom: string };
}

export async function startS3(directory: string): Promise<S3Server> {
  process.env['AWS_EC2_METADATA_DISABLED'] = 'true';
  const { S3 } = await loadS3Client();
  const ports = await freePorts(PORT_FLAGS.length);
  const [endpoint, bucket, region] = [`http://127.0.0.1:${ports[0]}`, 'backups', 'us-east-1'];
  const [config, credentialsFrom] = [join(directory, 's3.json'), join(directory, 'credentials')];
  const { accessKeyId: accessKey, secretAccessKey: secretKey } = CREDENTIALS;
  mkdirSync(directory, { recursive: true });
  writeFileSync(
    config,
    JSON.stringify({
      identities: [{ name: 'railway', credentials: [{ accessKey, secretKey }], actions: ['Admin'] }],
    }),
  );
  writeFileSync(credentialsFrom, `${accessKey}:${secretKey}\n`, { mode: 0o600 });
  const client = new S3({
    endpoint,
    region,
    credentials: { ...CREDENTIALS },
    forcePathStyle: true,
    defaultsMode: 'standard',
    maxAttempts: 1,
  });
  const args = [
    ...[
      '--pdeathsig',
      'KILL',
      'weed',
      '-logtostderr',
      'server',
      `-dir=${directory}`,
      '-ip=127.0.0.1',
      '-ip.bind=127.0.0.1',
    ],
    ...[
      '-master.peers=none',
      '-master.telemetry=false',
      '-master.volumeSizeLimitMB=256',
      '-volume.max=32',
      '-volume.minFreeSpace=0',
    ],
    ...[
      '-s3',
      `-s3.config=${config}`,
      '-s3.port.iceberg=0',
      ...PORT_FLAGS.map((flag, at) => `${flag}=${ports[at]}`),
    ],
  ];
  const isReady = async (): Promise<boolean> => {
    await client.headBucket({ Bucket: bucket }).catch(() => client.createBucket({ Bucket: bucket }));
    await client.putObject({ Bucket: bucket, Key: 'ready', Body: 'ready' });
    return true;
  };
  const server = new ServerProcess('SeaweedFS', args, join(directory, 'weed.log'), isReady, {
    command: 'setpriv',
  });
  server.start();
  await server.untilReady().finally(() => client.destroy());
  return {
    server,
    settings: { bucket, prefix: 'railkv/', endpoint, region, credentials: () => CREDENTIALS },
    section: { to: `s3://${bucket}/railkv`, endpoint, credentialsFrom },
  };
}
