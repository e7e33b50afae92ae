/** `railkv cert ca`: creates a cluster's two certificate authorities (CAs) and the key pair that signs its tokens. */
import type { Command } from 'commander';
import { makeAuthorities } from '../../../ops/deploy/pki/authority.js';
import { NAME_SHAPE } from '../../../proto/principal.js';
import { shellWord } from '../../../text/shell-word.js';
import { UsageError } from '../../../text/usage-error.js';
import { type Cli, examples } from '../../cli.js';
import { type CertValues, certOptions, validityOf, writeAndReport } from './cert-options.js';

const NOTES = `There are two certificate authorities (CAs). peer-ca signs the certificates that nodes present to each other, and client-ca
signs those of clients and client listeners. A client certificate therefore never gives access to the Raft port.
token.key signs tokens, and nodes verify them with token.pub.
Nodes need only the .crt and .pub files. Keep the .key files of both CAs and token.key off the nodes.`;

export function addCertAuthorities(parent: Command, cli: Cli): void {
  const command = parent
    .command('ca')
    .description("Create a cluster's certificate authorities (CAs) and the key that signs its tokens.")
    .requiredOption('--cluster-name <name>', "the cluster's name (cluster.name in the cluster file)");
  certOptions(command, 3_650)
    .addHelpText(
      'after',
      examples(
        ['railkv cert ca --cluster-name main', 'railkv cert ca --cluster-name main --dir /secure/ca'],
        NOTES,
      ),
    )
    .action((values: CertValues & { readonly clusterName: string }) =>
      cli.run(command, 'reads', async ({ terminal }) => {
        const { clusterName: cluster, dir, force } = values;
        if (!NAME_SHAPE.test(cluster))
          throw new UsageError(
            `'${cluster}' is not a valid cluster name`,
            'use cluster.name from the cluster file: at most 63 letters, digits, ".", "_" and "-"',
          );
        return writeAndReport(
          makeAuthorities(dir, cluster, validityOf(values, terminal.now())),
          force === true,
          [
            `create the certificates of each node: railkv cert node n1 --host 10.0.0.1 --dir ${shellWord(dir)}`,
            `then move the CA keys (${dir}/*.key) to a place that no node can read`,
          ],
        );
      }),
    );
}
