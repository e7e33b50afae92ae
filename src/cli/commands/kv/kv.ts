/** `railkv kv`: reads and writes plain keys, which are general-purpose key-value pairs stored separately from tickets. */
import type { Command } from '@commander-js/extra-typings';
import type { Cli } from '../../cli.js';
import { addGet, addScan, addWatch } from './read.js';
import { addExport, addImport } from './transfer.js';
import { addTxn } from './txn.js';
import { addAdd, addCas, addDecr, addDel, addPut, addSettle } from './write.js';

export function addKv(parent: Command, cli: Cli): void {
  const kv = parent
    .command('kv')
    .description('Read, write and watch plain keys, with counters, expiry and transactions.');
  addGet(kv, cli);
  addPut(kv, cli);
  addDel(kv, cli);
  addScan(kv, cli);
  addCas(kv, cli);
  addAdd(kv, cli);
  addDecr(kv, cli);
  addTxn(kv, cli);
  addWatch(kv, cli);
  addSettle(kv, cli);
  addExport(kv, cli);
  addImport(kv, cli);
}
