import { expect, it } from 'vitest';
import { decrypt, encrypt, newBackupKey, parseKeys, SALT_BYTES } from './encryption.js';
import { parseCredentials } from './settings.js';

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
