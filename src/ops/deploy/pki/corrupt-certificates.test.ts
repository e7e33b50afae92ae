import { X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { parseCertificates } from '../../../env/certificate-chain.js';
import { temporaryFolder } from '../../../env/testing/temporary-folder.js';
import { makeAuthorities, makeNode } from './authority.js';
import { writeNewFiles } from './secret-files.js';

it('a certificate with any changed byte is reported as malformed, or has parts that can all be read', () => {
  const [folder, validity] = [temporaryFolder(), { nowMs: Date.now(), lengthMs: 86_400_000 }];
  writeNewFiles(makeAuthorities(folder, 'main', validity), false);
  const file = makeNode(folder, 'n1', ['localhost'], validity).find(({ path }) => path.endsWith('.crt'));
  const { raw } = new X509Certificate(file?.text ?? '');
  for (const at of raw.keys())
    for (const bits of [0x01, 0x07, 0x20, 0x80]) {
      const text = Buffer.from(raw.with(at, raw[at]! ^ bits)).toString('base64');
      const pem = `-----BEGIN CERTIFICATE-----\n${text}\n-----END CERTIFICATE-----\n`;
      const { certificates, isComplete } = parseCertificates(pem);
      expect(certificates).toHaveLength(isComplete ? 1 : 0);
      for (const each of certificates)
        expect(() => [
          each.publicKey,
          each.subjectAltName,
          new Date(each.validTo).toISOString(),
        ]).not.toThrow();
    }
});
