/**
 * Encrypts the objects of a backup with AES-256-GCM, under a key that HKDF-SHA-256 derives for each object from a random salt. The
 * object's name is authenticated too, so an object cannot take the place of another.
 *
 *     "RAILKVB" | format (1 byte) | key id (8) | salt (32) | ciphertext | tag (16) | CRC32C of all that (4)
 *
 * The CRC distinguishes a corrupt object from one that has an unknown key or format.
 */
import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { crc32c } from 'node:zlib';
import { BACKUP_FORMAT } from '../../../proto/versions.js';
import { CommandFailed } from '../../../text/command-failed.js';
import { BACKUP_KEY_PREFIX, backupKeysIn } from '../../config/backup-key-file.js';

const MARK = Buffer.from('RAILKVB');
const [KEY_BYTES, NONCE_BYTES, ID_BYTES, TAG_BYTES, CRC_BYTES] = [32, 12, 8, 16, 4];
export const SALT_BYTES = 32;
const ID_AT = MARK.length + 1;
const SALT_AT = ID_AT + ID_BYTES;
const HEAD_BYTES = SALT_AT + SALT_BYTES;

export interface BackupKey {
  readonly id: Buffer;
  readonly secret: Buffer;
}

/** The first key encrypts, and all keys decrypt. */
export type BackupKeys = readonly [BackupKey, ...BackupKey[]];

/** An object is missing or corrupt, or no key fits it. */
export class UnreadableObject extends CommandFailed {
  constructor(
    readonly object: string,
    fault: string,
    reason: 'SNAPSHOT_DAMAGED' | 'BACKUP_KEY_WRONG' = 'SNAPSHOT_DAMAGED',
  ) {
    super(reason, `the backup's object ${object} ${fault}`, {
      next:
        reason === 'BACKUP_KEY_WRONG'
          ? 'add that key as a line of the key file (backup.keyFrom)'
          : 'use another copy of the backup',
      metadata: { object },
    });
  }
}

export const newBackupKey = (): string => `${BACKUP_KEY_PREFIX}${randomBytes(KEY_BYTES).toString('hex')}\n`;

/** @throws UsageError unless the text has one key on each line, apart from comments */
export function parseKeys(text: string): BackupKeys {
  const [first, ...others] = backupKeysIn(text).map((hex) => {
    const secret = Buffer.from(hex, 'hex');
    return { secret, id: derive(secret, Buffer.alloc(0), 'railkv backup key id', ID_BYTES) };
  });
  return [first!, ...others];
}

const derive = (secret: Buffer, salt: Uint8Array, purpose: string, bytes: number): Buffer =>
  Buffer.from(hkdfSync('sha256', secret, salt, purpose, bytes));

function keyAndNonce({ secret }: BackupKey, salt: Uint8Array): [key: Buffer, nonce: Buffer] {
  const derived = derive(secret, salt, 'railkv backup object', KEY_BYTES + NONCE_BYTES);
  return [derived.subarray(0, KEY_BYTES), derived.subarray(KEY_BYTES)];
}

/** @param salt SALT_BYTES random bytes, which are never used again. */
export function encrypt([key]: BackupKeys, name: string, plain: Uint8Array, salt: Uint8Array): Buffer {
  const head = Buffer.concat([MARK, Buffer.of(BACKUP_FORMAT), key.id, salt]);
  const cipher = createCipheriv('aes-256-gcm', ...keyAndNonce(key, salt)).setAAD(
    Buffer.concat([head, Buffer.from(name)]),
  );
  const bytes = Buffer.concat([
    head,
    cipher.update(plain),
    cipher.final(),
    cipher.getAuthTag(),
    Buffer.alloc(CRC_BYTES),
  ]);
  bytes.writeUInt32BE(crc32c(bytes.subarray(0, -CRC_BYTES)), bytes.length - CRC_BYTES);
  return bytes;
}

/** @throws UnreadableObject, or CommandFailed NEWER_FORMAT */
export function decrypt(keys: BackupKeys, name: string, bytes: Buffer): Buffer {
  const body = bytes.subarray(0, -CRC_BYTES);
  if (body.length < HEAD_BYTES + TAG_BYTES || crc32c(body) !== bytes.readUInt32BE(body.length))
    throw new UnreadableObject(name, 'is corrupt: checksum mismatch');
  const format = body.readUInt8(MARK.length);
  if (format > BACKUP_FORMAT)
    throw new CommandFailed(
      'NEWER_FORMAT',
      `${name} has format ${format}, but this railkv supports only formats up to ${BACKUP_FORMAT}`,
      {
        next: 'use the newer railkv that wrote it',
      },
    );
  const id = body.subarray(ID_AT, SALT_AT);
  const key = keys.find((each) => each.id.equals(id));
  if (key === undefined)
    throw new UnreadableObject(
      name,
      `is encrypted with the key ${id.toString('hex')}, which the key file does not have`,
      'BACKUP_KEY_WRONG',
    );
  const decipher = createDecipheriv('aes-256-gcm', ...keyAndNonce(key, body.subarray(SALT_AT, HEAD_BYTES)))
    .setAAD(Buffer.concat([body.subarray(0, HEAD_BYTES), Buffer.from(name)]))
    .setAuthTag(body.subarray(-TAG_BYTES));
  try {
    return Buffer.concat([decipher.update(body.subarray(HEAD_BYTES, -TAG_BYTES)), decipher.final()]);
  } catch {
    throw new UnreadableObject(name, 'was altered, or was written under another name');
  }
}
