/** `railkv cert withdraw`: ends the access of one holder, without a new CA or key. */
import type { Command } from '@commander-js/extra-typings';
import { DEFAULT_DIRECTORY } from '../../../ops/deploy/pki/authority.js';
import { certificateOf, isOwnIdentity, withdraw } from '../../../ops/deploy/pki/withdraw.js';
import { readRecord } from '../../../ops/deploy/plan/record.js';
import { shellWord } from '../../../text/shell-word.js';
import { addExamples, type Cli } from '../../cli.js';
import { confirm } from '../../confirm.js';
import { outputOption } from '../../options.js';
import { checkCaller } from './certificates.js';

const NOTES = `This adds the name and the present time to withdrawn.txt. Every certificate and token of that name that was issued earlier is then
refused, whatever its role, and later ones work. Nodes, services and gateways read the file beside their client-ca.crt, and end the
holder's calls, streams and sessions within 5 seconds of getting it. railkv status names a process that lacks the newest list.`;

export function addCertWithdraw(parent: Command, cli: Cli): void {
  const command = parent
    .command('withdraw')
    .description('Revoke the certificates and tokens that one caller holds now.')
    .argument('<caller>', 'the name in the certificate or token')
    .option('--dir <directory>', 'directory that holds client-ca.crt', DEFAULT_DIRECTORY)
    .option('-y, --yes', "do not ask before withdrawing one of the cluster's own identities");
  addExamples(command, ['railkv cert withdraw admin-2 --dir site/authority'], NOTES);
  outputOption(command).action((caller, { dir, yes }) =>
    cli.run(command, 'reads', async (invocation) => {
      const { terminal } = invocation;
      checkCaller(caller);
      const isDeployed = readRecord(dir) !== undefined;
      const role = certificateOf(dir, caller)?.role;
      if (isOwnIdentity(caller, role, isDeployed)) {
        const renewal = isDeployed
          ? 'railkv deploy issues that'
          : `issue it with railkv cert client ${shellWord(caller)} --role ${role} --force --dir ${shellWord(dir)}`;
        const warning = `${caller} is one of the cluster's own identities, and whatever uses it fails until it has a new certificate: ${renewal}.`;
        if (yes === true) invocation.note(`warning: ${warning}\n`);
        else await confirm(invocation, warning);
      }
      const { path, fromMs, wasEmpty } = withdraw(dir, caller, terminal.now());
      if (wasEmpty)
        invocation.note(
          `warning: ${path} was empty, so the new list lifts every earlier withdrawal: if an interrupted copy has emptied it, withdraw those names again\n`,
        );
      // A credential that is issued after this command must not be older than the withdrawal.
      await terminal.pause(Math.max(0, Math.min(1_000, fromMs - terminal.now())));
      const withdrawn = new Date(fromMs).toISOString();
      const unknown =
        role === undefined
          ? `  ${dir} has no certificate of ${caller}, so check the spelling unless it has only tokens\n`
          : '';
      return {
        human: `  ${path}  refuses the credentials of ${caller} from before ${withdrawn}\n${unknown}`,
        next: `${isDeployed ? 'run railkv deploy and install the folder of every machine' : 'copy the file beside the client-ca.crt of every node, service process and gateway that reads another folder'}; then check: railkv status`,
        json: { caller, withdrawn, file: path },
      };
    }),
  );
}
