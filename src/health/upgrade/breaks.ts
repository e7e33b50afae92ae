/**
 * The one list of the changes in this release that break a program or a procedure of the previous release.
 *
 * - CHANGELOG.md must have each entry as the paragraph `- **TITLE** GAIN **Step:** STEP`. `test/breaks.test.ts` checks that.
 * - The check of the public surface accepts only the differences that an entry lists in `surface`.
 * - `railkv doctor` names the entries that concern a cluster, in this order, so those that stop a process come first. The compiler requires a check for each in `cli/commands/upgrade-checks.ts`.
 */

export interface Break {
  /** A sentence that states the new behaviour. */
  readonly title: string;
  /** What users gain, which is usually the fault that the old behaviour had. */
  readonly gain: string;
  /** What an operator or a programmer must do, and whether before or after the upgrade. */
  readonly step: string;
  /** The lines that the check of the public surface prints for this change. */
  readonly surface?: readonly string[];
}

/** Returns the lines that the check of the public surface prints for changes in one group of the SDK's calls. */
const ofCalls = (group: string, type: string, changes: readonly string[]): string[] =>
  [`connect > result > Promise[0] > ${group}`, `type ${type}`].flatMap((api) =>
    changes.map((change) => `railkv/client ${api} > ${change}`),
  );
const removed = (names: readonly string[]): string[] => names.map((name) => `${name} was removed`);
const removedTypes = (names: string): string[] =>
  removed(names.split(' ').map((name) => `railkv/client type ${name}`));

export const BREAKS = {
  floor: {
    title:
      'A release before 0.9 upgrades with one stop, and an outbox consumer must state level 31 or higher.',
    gain: 'An old service could mark a task as done without doing it.',
    step: 'Follow docs/upgrading.md#upgrading-from-a-release-before-09, also if the level is held below 31. In your own consumer of `Owed/Follow`, set `FollowRequest.level`.',
  },
  'named-encodings': {
    title:
      'A file without a byte order mark is read as UTF-8 unless its encoding is named, and a UTF-8 file is refused if another one is named.',
    gain: 'No guess decides how a station or a fare is spelled.',
    step: 'Before the upgrade, convert each file that `railkv doctor` names, and check your feeds, as docs/upgrading.md#files-that-are-not-utf-8 describes.',
  },
  'node-26': {
    title: 'railkv and its SDK need Node.js 26.',
    gain: 'Node.js 20 gets no security fixes.',
    step: 'Before the upgrade, install Node.js 26 wherever railkv or its SDK runs. Release 0.9 runs on it too.',
  },
  'lines-with-fares': {
    title: 'A line with fares sells nothing without a price, in any sales mode.',
    gain: 'A buyer could get a free ticket at a node.',
    step: 'Before the upgrade, replace `tickets.buy`, `hold`, `confirm` and `Sales/Buy` on such lines with `orders.place`, or pass `noPrice` as a seller, an operator, a service or a trusted agency.',
  },
  'trusted-agencies': {
    title: 'An agency sells without a payment only if it is listed.',
    gain: 'Any agency could get tickets for nothing.',
    step: 'List the agencies that take the money themselves with `railkv sales --trusted-agencies NAME...`, before an upgrade from 0.9 or after one from an older release.',
  },
  'paying-buyers-notified': {
    title: 'From level 32, paying buyers are notified in the sales mode `open` too.',
    gain: 'They were not notified of cancelled trains.',
    step: 'Before the level rises, let a service process run the notification service, which it does unless `--only` leaves it out.',
  },
  'stray-fares': {
    title:
      'While a fixed fare names an unknown station or line, its line sells only journeys with a fixed fare.',
    gain: 'The journey of a misspelt row was charged by distance.',
    step: 'Before the upgrade, correct the rows with a fare that `railkv fares check` lists. A row with a position stops no sale.',
  },
  'doubtful-fares': {
    title: "A fare table with an unknown column is refused, and a misspelt class stops its journey's sale.",
    gain: 'A fare for some trains was charged to all, and a misspelt class was charged by distance.',
    step: 'Before the upgrade, run `railkv fares check` of 0.10, because a refused table stops the order service. Rename harmless columns to `note`, and correct the classes that it lists.',
  },
  'file-limits': {
    title: 'Input files have stated limits, such as a million rows in a fare file and 1 MiB of YAML.',
    gain: "A small workbook could exhaust the services' memory.",
    step: 'Before the upgrade, run `railkv fares check` and `railkv timetable import --dry-run` of 0.10. Split or shorten a file that they refuse, or raise the heap if they ask for that.',
  },
  'report-archive': {
    title: '`railkv report` needs an option for a day with archived runs.',
    gain: 'It printed totals that were too low.',
    step: 'Add `--archive DIR`, or `--no-archive` to accept incomplete totals.',
  },
  'sample-fares': {
    title: 'The sample fares price only the sample timetable.',
    gain: 'Real trains on `jinghu` or `huning` got invented prices.',
    step: 'To keep those prices, name a copy of `examples/sample-fares` in `services.fares` or `--fares`.',
  },
  'free-passengers': {
    title: 'A passenger who travels free needs a paying one in the same order.',
    gain: 'One account could take every seat for nothing.',
    step: 'If they may travel alone, add `freeNeedsPaying: false` to the rules file before the upgrade.',
  },
  'passenger-secret': {
    title: 'A new passenger key needs a secret, and `status` reports a key without one.',
    gain: "A snapshot's reader could test guessed document numbers.",
    step: 'At level 32, add a secret and replace your snapshots, as docs/upgrading.md#after-the-upgrade describes. Passenger ids stay the same.',
  },
  'private-files': {
    title: "Only their owner can read railkv's files, except certificates, public keys and cluster files.",
    gain: 'Other users could read data, snapshots and logs.',
    step: 'Run log shippers and other readers as that owner. Close older snapshots with `chmod -R go-rwx`.',
  },
  'trial-name': {
    title: "Each checkout's container trial has its own Compose project name.",
    gain: 'Deleting one trial deleted the others.',
    step: 'To keep an existing trial, add `COMPOSE_PROJECT_NAME=railkv` to `.env`. For a new one, run `sh deploy/trial/name.sh` first.',
  },
  'macos-loopback': {
    title: 'A node on macOS accepts only loopback addresses.',
    gain: 'A power cut can lose acknowledged sales there.',
    step: 'Before the upgrade, move a node that serves other machines to Linux, or give it loopback addresses.',
  },
  'stop-after-restore': {
    title: 'A restore, or a recovery that may have lost sales, stops the sale also without payments.',
    gain: 'The seats of lost tickets were sold again.',
    step: 'Restore only with 0.10, also while the level is held. In a cluster without payments, run `railkv sale enter-lost` for each lost order, and then `railkv payments resume-sales`.',
  },
  'archive-copy': {
    title: '`railkv archive` retires no run without a second copy, or before a pending reconciliation.',
    gain: 'One lost disk lost the archived orders.',
    step: "Add `--copy DIR` with a folder on another disk, or `--single-copy`. In a deployment, mount another disk at `/var/backups/railkv/archive-copy` on the job's machine, or set `deploy.archive.singleCopy: true` once you will not return to 0.9.",
  },
  'former-backups': {
    title:
      "After a restore, the former cluster's continuous backup expires once `backup.keep` has passed since the reconciliation.",
    gain: 'Erased buyers stayed in it forever.',
    step: 'Move it out of the target if it must stay. If `status` reports `former-backup` for an earlier restore, run `railkv backup prune ID`.',
  },
  'deploy-backup': {
    title: '`railkv deploy` and the Helm chart refuse a new deployment without a backup.',
    gain: 'A cluster could go live with nothing to restore.',
    step: "In a new deployment, set `deploy.backup`, `deploy.snapshots` or `deploy.noBackup`, or the chart's `backup` or `noBackup`.",
  },
  'chart-size': {
    title: 'The Helm chart accepts at most 24 nodes and 32 service pods.',
    gain: 'Its Secret of 1 MiB now lists the services, so that `status` can check them.',
    step: 'Before the upgrade, shrink a larger release with `nodes.count` and `services.count`.',
  },
  'token-milliseconds': {
    title: 'A token whose `exp` is in milliseconds is refused.',
    gain: 'It never expired.',
    step: 'Before the upgrade, search all logs for `accepted a token that never expires`, and make that issuer count seconds.',
  },
  'tls-record': {
    title: 'Data that was used with TLS cannot be started or restored without it.',
    gain: 'The wrong cluster file made every caller an operator.',
    step: 'Start and restore with the secure cluster file, or with `--secure`. Save a new snapshot, because older ones do not record TLS.',
  },
  'unknown-settings': {
    title: '`operations.setSettings` refuses an unknown name at any depth.',
    gain: 'Misspelt settings were ignored.',
    step: 'Before you upgrade the SDK, correct the names that it warns of, and check the nested ones.',
  },
  'withdrawals-stay': {
    title: 'Only `railkv cert withdraw NAME --lift` lifts a withdrawal.',
    gain: 'An old or missing withdrawn.txt restored access.',
    step: 'Lift with that command, and not by editing the file. Before the upgrade, give every node the current file, because the cluster keeps each withdrawal that any node has.',
  },
  'withdraw-directory': {
    title: "`railkv cert withdraw` needs `--dir` in a folder with several clusters' CAs.",
    gain: 'It could choose the wrong cluster.',
    step: "Pass `--dir`, and check that your deployment's withdrawn.txt lists every holder that you have withdrawn.",
  },
  'withdrawn-webhooks': {
    title: "A withdrawal disables its holder's webhooks.",
    gain: 'A withdrawn seller kept receiving orders.',
    step: 'After the upgrade, let a holder with new credentials set them again. Replace the older webhooks of a withdrawn `seller` yourself, because 0.9 did not record who set them.',
  },
  'agencies-after-restore': {
    title: 'After a restore, or a recovery of group 0, no agency is trusted.',
    gain: 'A removed agency could sell unpaid again.',
    step: 'Keep a record of the list, and add `railkv sales --trusted-agencies NAME...` to those procedures.',
  },
  'resume-single-copy': {
    title: 'After a recovery, the sale does not resume with an ack quorum of 1.',
    gain: 'One more lost disk lost the new sales.',
    step: 'Replace the lost nodes first, or add `--single-copy` to `railkv payments reconcile` or `resume-sales`.',
  },
  'reconcile-archive': {
    title: 'Reconciling a snapshot that is over two days old needs `--archive` or `--no-archive`.',
    gain: 'A ticket that was changed to an archived train could be refunded after its journey.',
    step: 'Add one of them to `railkv payments reconcile`. A program passes `archivedRuns`.',
  },
  'retry-after-restore': {
    title: 'A failed refund from before a restore or a recovery is retried only with `--not-paid`.',
    gain: 'Its buyer could be paid twice.',
    step: 'Check that the buyer was not paid otherwise. Then pass that flag to `railkv payments retry`, or `notPaid` to `payments.retryRefunds`.',
  },
  'deploy-settings': {
    title:
      '`railkv deploy` refuses to change the sales mode, remove a trusted agency or change the settings that name buyers.',
    gain: 'The cluster ignored the first two, and a new OpenID issuer cut buyers off from their orders.',
    step: 'After such an edit, make the change with `railkv sales` and deploy with `--sales-changed`, or accept new names with `--accept-secret name`.',
  },
  'stray-transfers': {
    title: 'A change of trains is not sold if a `transfers` rule with an unknown station may forbid it.',
    gain: 'Misspelt rules were ignored.',
    step: 'Before the upgrade, correct the rules that `status` reports as `transfers-unmatched` after a search for connections.',
  },
  'contradictory-plans': {
    title: 'A plan is refused if it contradicts itself, can never be on sale, or has times in seconds.',
    gain: 'A train could be sold for the wrong time.',
    step: "Before the upgrade, pass noon minus 12 hours in the plan's zone as `dayStartMs` to `tickets.publish`. With the SDK of 0.10, omit it. The timetable import needs no change.",
  },
  'latest-reads': {
    title:
      'Reads of keys and orders fail without a quorum by default, and the field `fallback` and its type `KvRead` are gone.',
    gain: 'In an outage, they returned overwritten values.',
    step: "Where older data will do, pass `read: 'session'`, `--read stale` or gRPC's `read` before you upgrade the program.",
    surface: [
      ...ofCalls(
        'kv',
        'KvApi',
        removed([
          'get > result > Promise[0] > fallback',
          'scan > result > AsyncIterable[0] > fallback',
          'watch > result > AsyncIterable[0] > changes > ReadonlyArray[0] > fallback',
        ]),
      ),
      ...removedTypes('KvRead'),
      // Both commands still exit with 4 in an outage. The check found that code in the source of their fallback.
      'railkv kv get > exit 4 was removed',
      'railkv kv scan > exit 4 was removed',
    ],
  },
  'all-passengers': {
    title:
      'A gRPC refund, change or quote must select passengers, and `rooms.create` refuses an empty `line`.',
    gain: 'An empty selection meant every ticket or line.',
    step: 'Before the upgrade, set `all_passengers`, which 0.9 ignores, wherever a gRPC program omits `passenger_ids`, and omit an empty `line`.',
  },
  'relative-changes': {
    title: 'A script cannot repeat `railkv run amend --shift` or `railkv room extend --by` by accident.',
    gain: 'A retry moved the times twice.',
    step: 'Add `--base-version` to each `--shift` with `--yes`, and replace `--by` with `--until`.',
  },
  'additions-need-ids': {
    title:
      "Over HTTP and typed gRPC, a transaction with `add` needs an idempotency key or a condition on the key's revision.",
    gain: 'A retry added twice.',
    step: 'Before the upgrade, send `Idempotency-Key` or `request_id` with each such transaction.',
  },
  'own-ids': {
    title: 'From level 32, your own request ids last 24 hours, and generated ones expire.',
    gain: 'A write that was repeated after a minute ran twice.',
    step: 'Before the level rises, make each program use a new id for each write, also after a refusal, and choose its own id if it repeats a call after a minute. On a full disk, delete keys without an id.',
  },
  'retry-option': {
    title: 'Orders and bookings have lost the option `retry`, because it always applies.',
    gain: 'A repeat could get `SOLD_OUT` while its first attempt took a seat.',
    step: 'Delete the option when you upgrade the SDK. After `SOLD_OUT`, order with a new key.',
    surface: [
      'railkv/client connect > result > Promise[0] > orders > place > argument 1 > retry was removed',
      'railkv/client connect > result > Promise[0] > orders > checkout > argument 1 > retry was removed',
      'railkv/client connect > result > Promise[0] > orders > placeItinerary > argument 1 > retry was removed',
      'railkv/client connect > result > Promise[0] > orders > placeWaiting > argument 1 > retry was removed',
      'railkv/client connect > result > Promise[0] > orders > quoteChange > argument 2 > retry was removed',
      'railkv/client type BookingOptions > retry was removed',
      'railkv/client type ChangeRequest > retry was removed',
      'railkv/client type ItineraryRequest > retry was removed',
      'railkv/client type OrdersApi > place > argument 1 > retry was removed',
      'railkv/client type OrdersApi > checkout > argument 1 > retry was removed',
      'railkv/client type OrdersApi > placeWaiting > argument 1 > retry was removed',
      'railkv/client type PlaceOptions > retry was removed',
    ],
  },
  'present-replays': {
    title: "From level 32, a repeated call and `settle` return the order's present state.",
    gain: 'An expired hold was reported as `held`, so a backend charged for it.',
    step: "Check `state` after every call with your own request id. Take a refund's tickets from `refunded`.",
  },
  'run-results': {
    title: '`tickets.publish` and the other writes of a run return an object.',
    gain: 'It says whether the call was a replay.',
    step: 'Change wrappers that return it as `Promise<void>`, and let mocks return `{}`.',
    surface: [
      'railkv/client connect > result > Promise[0] > tickets > block > result > Promise[0] changed from void to object',
      'railkv/client connect > result > Promise[0] > tickets > unblock > result > Promise[0] changed from void to object',
      'railkv/client connect > result > Promise[0] > tickets > publish > result > Promise[0] changed from void to object',
      'railkv/client connect > result > Promise[0] > tickets > setSale > result > Promise[0] changed from void to object',
      'railkv/client connect > result > Promise[0] > tickets > setSaleTimes > result > Promise[0] changed from void to object',
      'railkv/client connect > result > Promise[0] > tickets > setDelays > result > Promise[0] changed from void to object',
      'railkv/client connect > result > Promise[0] > tickets > suspendRun > result > Promise[0] changed from void to object',
      'railkv/client connect > result > Promise[0] > tickets > resumeRun > result > Promise[0] changed from void to object',
      'railkv/client type RailkvClient > tickets > block > result > Promise[0] changed from void to object',
      'railkv/client type RailkvClient > tickets > unblock > result > Promise[0] changed from void to object',
      'railkv/client type RailkvClient > tickets > publish > result > Promise[0] changed from void to object',
      'railkv/client type RailkvClient > tickets > setSale > result > Promise[0] changed from void to object',
      'railkv/client type RailkvClient > tickets > setSaleTimes > result > Promise[0] changed from void to object',
      'railkv/client type RailkvClient > tickets > setDelays > result > Promise[0] changed from void to object',
      'railkv/client type RailkvClient > tickets > suspendRun > result > Promise[0] changed from void to object',
      'railkv/client type RailkvClient > tickets > resumeRun > result > Promise[0] changed from void to object',
    ],
  },
  'dated-cancellations': {
    title:
      'From level 32, cancelling or suspending a run that is due to have left, or dropping one of its stops, needs the time at which that took effect.',
    gain: 'Passengers of a train that never left got no refund.',
    step: 'Add `--since start`, `--since now` or a duration to `railkv run cancel` and `run amend`. A program passes `sinceMs`.',
  },
  'railway-zone': {
    title: "Waiting rooms and daily limits use the trains' time zone instead of Asia/Shanghai.",
    gain: 'A room for 08:00 in Berlin opened at 01:00.',
    step: "Check the times of existing rooms, which keep their instants. Pass `--timezone` to `railkv room` if there are no trains yet, or several zones. To keep the limits' former reset, add `timezone: Asia/Shanghai` to the order rules.",
  },
  'unopened-room': {
    title: '`railkv room end` needs `--sell-now` before the room has opened.',
    gain: 'Ending a room to correct it sold its trains without a queue.',
    step: 'Add that flag, or use `railkv room create --replace` at level 32.',
  },
  'shared-seats': {
    title:
      "Only one of a train's portions with the same coaches sells their common section, and the import exits with 1.",
    gain: 'Those seats were sold twice.',
    step: 'Give each portion its own coaches by a layout rule with `stations`, and import with `--amend`. `railkv doctor` names the runs that already share seats. In scripts, read `sharedSeats` instead of the warning `SHARED_SECTION`.',
  },
  'own-runs': {
    title: 'A feed cancels only its own runs, which are recorded from level 32.',
    gain: '`--amend` cancelled separately published trains.',
    step: "If the feed is its lines' only source, add `--adopt` to each import or follower with `--amend` until the older runs have departed. Otherwise use `railkv run cancel` for the runs that `status` reports as `runs-unamended`.",
  },
  'running-train': {
    title:
      'While a train of another service date is running, commands that change a run or check a ticket refuse `--date today`.',
    gain: "After midnight, they chose the next night's train.",
    step: 'In scripts, always pass the service date, also to `railkv check` and to commands that show a run.',
  },
  aliases: {
    title: 'The aliases and deprecated names of the SDK and the CLI are gone.',
    gain: 'Each call, option and type has one name.',
    step: 'Use the replacements under "Removed names" in the changelog, which work with 0.9 too.',
    surface: [
      ...ofCalls('ledger', 'LedgerApi', removed(['moneyBack', 'told', 'follow', 'owed'])),
      ...ofCalls('payments', 'PaymentsApi', removed(['payBackAgain', 'reconcile > argument 1 > onlyLook'])),
      ...removedTypes('Following FollowOptions MoneyBack MoneyRefund NodePicture OrderDebt'),
      ...removedTypes('OwedFigures OwedKind OwedList OwedOptions OwedOrder PaidMoney'),
      ...removedTypes('PaymentWay Reconciled RecoveryOrder ToldResult Untold'),
      ...removed([
        'railkv doctor > --again',
        'railkv payments reconcile > --only-look',
        'railkv payments sandbox > --trouble',
      ]),
      'railkv sales > argument 1 lost the value told',
    ],
  },
  'internal-calls': {
    title: "The SDK's types omit the calls that only railkv uses.",
    gain: 'Applications are not offered calls that bypass the order service.',
    step: 'Use the replacements under "Removed names" in the changelog.',
    surface: [
      ...ofCalls(
        'ledger',
        'LedgerApi',
        removed(
          'hold openPayment paid unpaid refund transfer linked review recordRefund recordAudit'.split(' '),
        ),
      ),
      ...ofCalls(
        'cluster',
        'ClusterApi',
        removed('scanReplica exportReplica mark readLog recover reportGateway endLoss'.split(' ')),
      ),
      ...ofCalls('itineraries', 'ItinerariesApi', removed('timetable availability fareTables'.split(' '))),
      ...ofCalls('operations', 'OperationsApi', removed('join expectBackup'.split(' '))),
      ...ofCalls('orders', 'OrdersApi', removed(['hasTrialFares'])),
      ...ofCalls('tickets', 'RailkvClient > tickets', removed(['recordFares'])),
      ...removedTypes('AuditRecord Availability AvailabilityCursor AvailabilityQuery ChangeFee'),
      ...removedTypes('FareRecordChange FareTableQuery FareTables GroupAvailability HoldOptions'),
      ...removedTypes('JoiningNode LinkOptions LinkRequest LinkResult Price'),
      ...removedTypes('ReceivedPayment RecoveryRequest RefundRequest RefundResult ReplicaChunk'),
      ...removedTypes('ReplicaFooter ReplicaHeader ReplicaRow ReviewResult RunAvailability'),
      ...removedTypes('TimetablePage TrainSchedule TransferRequest'),
    ],
  },
  'notify-mode': {
    title: 'The SDK and JSON output return the sales mode `notify` instead of `told`.',
    gain: 'A script reads the mode that it has set.',
    step: 'Before you upgrade a program, make it accept both.',
    surface: [
      'railkv/client connect > result > Promise[0] > cluster > describe > result > Promise[0] > sales lost the value told',
      'railkv/client type Cluster > sales lost the value told',
      'railkv/client type SalesMode lost the value told',
    ],
  },
} as const satisfies Record<string, Break>;

export type BreakId = keyof typeof BREAKS;
