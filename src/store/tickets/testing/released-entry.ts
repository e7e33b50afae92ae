/** Writes entries of commands in the formats below 22, as releases 0.1 to 0.8 did. Tests make old logs with it. */
import { pb } from '../../../proto/index.js';
import { usesLinks } from '../../../rules/orders/order-links.js';
import { hasChoices } from '../../../rules/orders/passenger-choices.js';
import { CommandEntry } from '../commands/command-entry.js';
import { PurchaseColumns } from '../commands/purchase-columns.js';
import { CALLER_LENGTH_MAX } from '../limits.js';

/** The first format that has each field. The numbers are literal, because the bytes of a release never change. */
const FIRST_FORMAT_OF = { maybeDone: 5, columns: 8, refundTerms: 11, predatesLinks: 15, sellers: 22 };

const CALLER = new RegExp(`^\\P{Cs}{0,${CALLER_LENGTH_MAX}}$`, 'u');

type Writer = Pick<CommandEntry, 'add' | 'encode'>;

interface OldWriter extends Writer {
  /** @param predatesLinks see `DecodedCommand` */
  add(...command: [...Parameters<Writer['add']>, predatesLinks?: boolean]): void;
}

/** Returns the writer of a format, which is the nodes' own for the formats that they still write. */
export function entryWriter(format: number, rangeVersion: number): Writer {
  if (format >= FIRST_FORMAT_OF.sellers) return new CommandEntry(format, rangeVersion);
  return oldWriter(format, rangeVersion);
}

/** Returns a writer that stores no sellers. Unlike the nodes' own, it can mark a command as predating links. */
export function oldWriter(format: number, rangeVersion: number): OldWriter {
  const has = (field: keyof typeof FIRST_FORMAT_OF): boolean => format >= FIRST_FORMAT_OF[field];
  const commands: pb.EnvelopedCommand.$Properties[] = [];
  const columns = new PurchaseColumns();
  return {
    add({ caller, seller }, bytes, maybeDone, decoded, predatesLinks = false) {
      const purchase = decoded?.purchase;
      if (purchase && has('columns') && fitsColumns(purchase) && CALLER.test(caller)) {
        const stored = has('refundTerms') ? purchase : { ...purchase, refundTerms: null };
        columns.add(
          { caller, seller, soldBy: '' },
          maybeDone,
          new pb.Command({ ...decoded, purchase: stored }),
          bytes,
        );
        return;
      }
      commands.push({
        caller,
        epoch: { rangeVersion },
        command: bytes,
        ...(seller !== '' && { seller }),
        ...(maybeDone && has('maybeDone') && { maybeDone }),
        ...(predatesLinks && has('predatesLinks') && { predatesLinks }),
        ...(columns.count > 0 && { place: columns.count }),
      });
    },
    encode(envelope) {
      const purchases = columns.count > 0 ? columns.finish(rangeVersion) : null;
      return pb.CommandEntry.encode({ format, ...envelope, commands, purchases }).finish();
    },
  };
}

const fitsColumns = (purchase: pb.Purchase.$Properties): boolean =>
  !hasChoices(new pb.Purchase(purchase)) && !usesLinks(purchase) && !purchase.corrects && !purchase.external;
