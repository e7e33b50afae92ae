/** `railkv cert`: creates the CAs, certificates and tokens of a secure cluster. It works on files only and contacts no node. */

import type { Command } from '@commander-js/extra-typings';
import type { Cli } from '../../cli.js';
import { addCertAuthorities } from './authorities.js';
import { addCertBackup } from './backup.js';
import { addCertBarcode } from './barcode.js';
import { addCertClient, addCertNode } from './certificates.js';
import { addCertShow } from './show.js';
import { addCertToken } from './token.js';
import { addCertWithdraw } from './withdraw.js';

export function addCert(parent: Command, cli: Cli): void {
  const cert = parent
    .command('cert')
    .description(
      'Create the credentials of a secure cluster: CAs, node and client certificates, and tokens.',
    );
  addCertAuthorities(cert, cli);
  addCertNode(cert, cli);
  addCertClient(cert, cli);
  addCertToken(cert, cli);
  addCertWithdraw(cert, cli);
  addCertBarcode(cert, cli);
  addCertBackup(cert, cli);
  addCertShow(cert, cli);
}
