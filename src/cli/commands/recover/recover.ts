/**
 * `railkv recover`: disaster recovery for groups that have permanently lost their quorum. Each such group continues from one
 * surviving replica. The administrator makes a plan, reviews it, applies it and verifies it.
 */
import type { Command } from '@commander-js/extra-typings';
import type { Cli } from '../../cli.js';
import { addApply } from './apply-command.js';
import { addDirectories } from './directories-command.js';
import { addPlacement } from './placement-command.js';
import { addPlan } from './plan-command.js';
import { addVerify } from './verify-command.js';

export function addRecover(parent: Command, cli: Cli): void {
  const recover = parent
    .command('recover')
    .description('Recover groups that have permanently lost their quorum: plan, apply, verify.');
  addPlan(recover, cli);
  addApply(recover, cli);
  addVerify(recover, cli);
  addDirectories(recover, cli);
  addPlacement(recover, cli);
}
