import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { VirtualClock } from '../../../client/testing/virtual-clock.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { decrypt, encrypt, newBackupKey, parseKeys, SALT_BYTES } from './encryption.js';
import { parseCredentials, renewedCredentials } from './s3-credentials.js';
import { type BackupValues, backupSettings } from './settings.js';

const TEMPORARY = `ASIA${'0'.repeat(16)}`;
const endpoint = 'http://127.0.0.1:1';
const S3 = { target: 's3://bucket/a', endpoint, credentialsFrom: 'id:secret' };

/** Creates no client, so no request can be sent. Each secret is its own source. */
const placeOf = (values: BackupValues, env = {}): unknown =>
  backupSettings({ keyFrom: newBackupKey(), ...values }, { env, readSecret: (source) => source }).place;

it.each<[BackupValues, string]>([
  [{ target: '127.0.0.1:/export' }, '--target looks like a path on another host'],
  [{ target: 'me@nas-1:export' }, 'another host'],
  [{ target: '[::1]:/export' }, 'another host'],
  [{ target: '~/backups' }, 'not expanded'],
  [{ target: 's3:bucket' }, 'not a valid s3:// URL'],
  [{ target: 'bucket/a', region: 'eu-west-1' }, 'settings for S3'],
  [{ ...S3, target: '/bucket' }, 'has an endpoint'],
  [{ ...S3, target: 's3://127.0.0.1/bucket' }, 'a host or a query'],
  [{ ...S3, target: 's3://bucket/a?region=b' }, 'a host or a query'],
  [{ ...S3, endpoint: '' }, '--endpoint must be'],
  [{ ...S3, endpoint: 'localhost:9000' }, '--endpoint must be'],
  [{ ...S3, endpoint: 'http://id:secret@127.0.0.1' }, 'without a user'],
  [{ ...S3, region: 'EU (Paris)' }, '--region is not'],
  [{ ...S3, addressing: 'virtual' }, 'an IP address'],
  [{ ...S3, credentialsFrom: `${TEMPORARY}:secret` }, 'no session token'],
  [{ ...S3, credentialsFrom: 'USER=id\nPASSWORD=secret' }, 'one key id'],
  [{ ...S3, credentialsFrom: 'aws_access_key_id=a\naws_access_key_id=b' }, 'one key id'],
  [{ ...S3, credentialsFrom: '[default]\nrole_arn = a' }, 'name a role'],
])('refuses %j', (values, cause) => {
  expect(() => placeOf(values)).toThrow(cause);
});

it.each(['backups', './nas.local:/export', '/mnt/12:00'])('accepts the directory %s', (target) => {
  expect(placeOf({ target })).toBe(resolve(target));
});

it("refuses a target that would drop the cluster file's endpoint, even if the file is invalid", () => {
  const config = join(temporaryFolder(), 'cluster.yaml');
  const values = { config, target: S3.target, credentialsFrom: S3.credentialsFrom };
  expect(() => placeOf(values)).toThrow('may name another server');
  writeFileSync(config, `backup: { endpoint: '${endpoint}' }`);
  expect(() => placeOf(values)).toThrow('has backup.endpoint');
  expect(placeOf({ ...values, endpoint })).toMatchObject({ endpoint });
  writeFileSync(config, 'backup: { to: here }');
  expect(placeOf(values)).toMatchObject({ endpoint: undefined });
});

it('takes the region from the environment unless it is set', () => {
  const env = { AWS_REGION: 'b', AWS_DEFAULT_REGION: 'c' };
  expect(placeOf({ ...S3, region: 'a' }, env)).toMatchObject({ region: 'a' });
  expect(placeOf(S3, env)).toMatchObject({ region: 'b' });
  expect(placeOf(S3, { ...env, AWS_REGION: '' })).toMatchObject({ region: 'c' });
});

it.each([
  `${TEMPORARY}:secret:to/ken=`,
  `[a]\n# aws_session_token = old\naws_access_key_id = ${TEMPORARY}\naws_secret_access_key = secret\naws_session_token = to/ken=`,
  JSON.stringify({
    Credentials: { AccessKeyId: TEMPORARY, SecretAccessKey: 'secret', SessionToken: 'to/ken=' },
  }),
])('reads the session token of %j', (text) => {
  expect(parseCredentials(text)).toEqual({
    accessKeyId: TEMPORARY,
    secretAccessKey: 'secret',
    sessionToken: 'to/ken=',
  });
});

it('reads renewed credentials, and keeps the previous ones while the file is incomplete', async () => {
  const [clock, texts] = [new VirtualClock(), ['old:secret', 'ne', 'new:secret']];
  const current = renewedCredentials(() => texts.shift()!, clock);
  for (const id of ['old', 'old', 'new']) {
    expect(current().accessKeyId).toBe(id);
    await clock.advance(1_000);
  }
});

it.each([
  'AKID:se/cr+et',
  'AKID\r\nse/cr+et',
  'Access key ID,Secret access key\r\nAKID,se/cr+et',
  '[default]\naws_access_key_id = AKID\naws_secret_access_key = se/cr+et',
  'export AWS_SECRET_ACCESS_KEY="se/cr+et"\nexport AWS_ACCESS_KEY_ID="AKID"',
])('reads the credentials %j', (text) => {
  expect(parseCredentials(text)).toEqual({ accessKeyId: 'AKID', secretAccessKey: 'se/cr+et' });
});

it('refuses incomplete credentials and keys without repeating them', () => {
  expect(() => parseCredentials('hunter2')).toThrow(
    /^the S3 credentials do not consist of one key id and one secret$/,
  );
  expect(() => parseKeys(`${newBackupKey()}hunter2`)).toThrow(/^key 2 [^2]*$/);
});

it('decrypts with an older key of the file, and takes no flipped bit for a wrong key', () => {
  const [old, added] = [newBackupKey(), newBackupKey()];
  const bytes = encrypt(parseKeys(old), 'name', Buffer.from('text'), Buffer.alloc(SALT_BYTES));
  const keys = parseKeys(`# rotated\r\n${added}\r\n${old}`);
  expect(String(decrypt(keys, 'name', bytes))).toBe('text');
  expect(() => decrypt(parseKeys(added), 'name', bytes)).toThrow('which the key file does not have');
  for (const at of bytes.keys())
    expect(() => decrypt(keys, 'name', Buffer.from(bytes).fill(bytes[at]! ^ 1, at, at + 1))).toThrow(
      'is corrupt',
    );
});
