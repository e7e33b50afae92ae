/**
 * The one list of the changes in this release that break a program or a procedure of the previous release.
 *
 * - CHANGELOG.md must have each entry as the paragraph `- **TITLE** GAIN **Step:** STEP`. `test/breaks.test.ts` checks that.
 * - The check of the public surface accepts only the differences that an entry lists in `surface`.
 * - `railkv doctor` names the entries that concern a cluster. The compiler requires a check for each in `cli/commands/upgrade-checks.ts`.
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
  'node-26': {
    title: 'railkv and its SDK need Node.js 26.',
    gain: 'Node.js 20 gets no security fixes, and the current releases of several libraries no longer run on it.',
    step: 'Before the upgrade, install Node.js 26 on every machine that runs railkv or a program with its SDK. Release 0.9 runs on it too, so you can still take the upgrade back.',
  },
  'lines-with-fares': {
    title: 'A line with fares sells nothing without a price, in every sales mode.',
    gain: 'A buyer could get a free ticket at a node, and `tickets.buy` ignored the fare.',
    step: 'Before the upgrade, make each program that calls `tickets.buy`, `hold` or `confirm`, or `Sales/Buy`, on such a line use `orders.place`, or pass `noPrice` with the role seller, operator or service.',
  },
  'trusted-agencies': {
    title: 'An agency sells without a payment only if it is listed.',
    gain: 'A cluster without a list, or outside the sales mode `paid`, gave every agency tickets for nothing.',
    step: 'Before the upgrade, list the agencies that take the money themselves: `railkv sales --trusted-agencies NAME...`.',
  },
  'paying-buyers-notified': {
    title: 'From level 32, the buyer of an order with a price is notified in the sales mode `open` too.',
    gain: 'A paying passenger never heard that the train was cancelled.',
    step: 'Before the level rises, let a service process run the notification service, which it does unless `--only` leaves it out.',
  },
  'stray-fares': {
    title:
      'While a fixed fare has a station or a line that matches nothing, its line sells only journeys with a fixed fare.',
    gain: 'The journey of a misspelt row was charged by distance.',
    step: 'Before the upgrade, correct or remove the rows that `railkv fares check` lists.',
  },
  'doubtful-fares': {
    title:
      'A fare table with an unknown column is refused, and a fixed fare with a misspelt class stops the sale of its journey.',
    gain: 'A fare that such a column limits to some trains, dates or passengers was charged to all, and a misspelt class was charged by distance.',
    step: 'Before the upgrade, run `railkv fares check` of 0.10, because the order service does not start with a refused table. Rename each harmless column to `note`, and correct each class that it lists.',
  },
  'file-limits': {
    title:
      'Input files have stated limits, such as 65,536 characters in a row of a table, a million rows in a fare file and 1 MiB of YAML.',
    gain: 'A workbook of 2 KB could exhaust the memory of the services at every start.',
    step: 'Before the upgrade, run `railkv fares check` and `railkv timetable import --dry-run` of 0.10. Split or shorten a file that they refuse, or raise the heap if they ask for that.',
  },
  'report-archive': {
    title: '`railkv report` refuses a day with archived runs, unless it has `--archive` or `--no-archive`.',
    gain: 'It printed totals that were too low, and exited with 0.',
    step: 'Add `--archive DIR` to a script that reports on such days, or `--no-archive` to accept incomplete totals.',
  },
  'sample-fares': {
    title: "The package's sample fares price only the trains of the sample timetable.",
    gain: "A railway's own trains on a line named `jinghu` or `huning` were sold at invented prices.",
    step: 'To keep those prices for your own trains, copy `examples/sample-fares`, and name the copy in `services.fares` or `--fares`.',
  },
  'free-passengers': {
    title: 'A passenger who travels free needs a paying one in the same order.',
    gain: 'One account could take every seat of a train for nothing.',
    step: 'If free passengers may travel alone, add `freeNeedsPaying: false` to the rules file before the upgrade.',
  },
  'passenger-secret': {
    title:
      'Order services need a secret to begin the passenger key, and `status` reports a key that has none.',
    gain: 'The reader of a snapshot could test guessed document numbers. Adding a secret keeps every passenger id.',
    step: '`railkv start` adds the secret itself. Otherwise, once the cluster has level 32, create one with `openssl rand -hex 32`, name its file as `services.passengerKeyFrom`, and restart the order services. Back it up, save a new snapshot, and delete the older ones.',
  },
  'private-files': {
    title:
      'Only their owner can read the files that railkv writes, except certificates, public keys and cluster files.',
    gain: 'Other users of a machine could read data directories, snapshots, logs and recovery plans. A node also closes its existing directory to them.',
    step: 'Run a program that reads such files, such as a log shipper, a job that copies snapshots or the reader of an export, as their owner. Close older snapshots with `chmod -R go-rwx`.',
  },
  'trial-name': {
    title: 'The container trial of each checkout has a Compose project name of its own.',
    gain: 'Deleting one trial deleted the sales and keys of every other checkout.',
    step: 'To keep an existing trial, run `echo COMPOSE_PROJECT_NAME=railkv >> .env` in its checkout. For a new one, run `sh deploy/trial/name.sh` before `docker compose up`.',
  },
  'macos-loopback': {
    title: 'A node on macOS accepts only loopback addresses.',
    gain: 'A power cut can lose acknowledged sales there.',
    step: 'Before the upgrade, move a node that serves other machines to Linux, or give it loopback addresses.',
  },
  'stop-after-restore': {
    title:
      'After a restore, or a recovery that may have lost sales, nothing is sold until an operator resumes the sale.',
    gain: 'A cluster without payments sold the seats of the lost tickets again.',
    step: 'Without payments, add `railkv sale enter-lost` for each lost order, and then `railkv payments resume-sales`, to your procedures for a restore and a recovery. Restore only with the `railkv` command of 0.10, also while the level is held, because a restore by 0.9 does not stop that sale.',
  },
  'archive-copy': {
    title:
      '`railkv archive` retires no run while its file is on one disk only, or while a restore or a recovery is not reconciled.',
    gain: 'One lost disk lost the archived orders, and an archived order hid a lost refund.',
    step: 'Add `--copy DIR` with a folder on another disk, or `--single-copy`, to the command. In a deployment, mount another disk at `/var/backups/railkv/archive-copy` on the machine of the job, or set `deploy.archive.singleCopy: true` once you will not return to 0.9.',
  },
  'former-backups': {
    title:
      'After a restore, the continuous backup of the former cluster expires once `backup.keep` has passed since the reconciliation.',
    gain: 'Erased buyers stayed in it forever. A backup that an earlier restore has left is not deleted, but `status` reports it as `former-backup`.',
    step: 'Move a former backup out of the target if it must stay. Delete one that `status` reports with `railkv backup prune ID`.',
  },
  'deploy-backup': {
    title: '`railkv deploy` and the Helm chart refuse a new deployment without a backup.',
    gain: 'A cluster could go live with nothing to restore. Existing deployments and releases are not affected.',
    step: 'In the file of a new deployment, add `deploy.backup` or `deploy.snapshots`, or set `deploy.noBackup: true`. In the values of a new release, set `backup` or `noBackup`.',
  },
  'chart-size': {
    title: 'The Helm chart accepts at most 24 nodes and 32 service pods.',
    gain: 'The files of each node now list the service processes, so that `railkv status` can check them, and all those files share a Secret of 1 MiB.',
    step: 'Before the upgrade, shrink a larger release with `nodes.count` and `services.count`.',
  },
  'token-milliseconds': {
    title: 'A token whose `exp` is in milliseconds is refused.',
    gain: 'Such a token never expired.',
    step: 'Before the upgrade, search the logs of nodes, services and gateways for `accepted a token that never expires`, and make the issuer of those tokens count seconds.',
  },
  'tls-record': {
    title:
      'A node refuses to start without TLS on a data directory that was used with TLS, and a restore refuses to drop TLS.',
    gain: 'A start or a restore with the wrong cluster file made every caller an operator.',
    step: 'Start such a cluster with its secure cluster file, or with `railkv start --secure`. Restore it with that file, or with `--secure`. Save a new snapshot after the upgrade, because those of 0.9 do not record TLS. To give up TLS, stop all nodes and delete the file `uses-tls` in the directory of each.',
  },
  'unknown-settings': {
    title: '`operations.setSettings` refuses an unknown name at any depth.',
    gain: 'A misspelt setting was ignored, and a misspelt `names` emptied the list of trusted agencies.',
    step: 'Before you upgrade the SDK, correct each name that causes the warning `ignores the unknown setting`, and check the nested names.',
  },
  'withdrawals-stay': {
    title: 'Only `railkv cert withdraw NAME --lift` lifts a withdrawal.',
    gain: 'A restart with an old, empty or missing withdrawn.txt gave withdrawn holders their access back.',
    step: 'Lift with that command, and not by deleting or changing a line. Before the upgrade, give every node the current file, because the cluster keeps each withdrawal that any node has.',
  },
  'withdraw-directory': {
    title: '`railkv cert withdraw` without `--dir` refuses a folder that has the CAs of several clusters.',
    gain: 'It withdrew the holder from the local trial cluster, and the deployment kept it.',
    step: 'Pass `--dir` in such a folder, and check that the withdrawn.txt of your deployment lists every holder that you have withdrawn.',
  },
  'withdrawn-webhooks': {
    title: 'A withdrawal disables the webhooks that its holder has set.',
    gain: 'A withdrawn seller went on receiving the orders of its customers.',
    step: 'If a withdrawn holder has got new credentials, let it set its webhooks again after the upgrade. Release 0.9 has not recorded which seller set a webhook, so replace the older webhooks of a withdrawn `seller` yourself.',
  },
  'agencies-after-restore': {
    title: 'After a restore, or a recovery of group 0, the cluster trusts no agency.',
    gain: 'An agency that had been removed could sell without a payment again.',
    step: 'Keep a record of your trusted agencies, and add `railkv sales --trusted-agencies NAME...` to your procedures for a restore and a recovery.',
  },
  'resume-single-copy': {
    title:
      'After a recovery, `railkv payments reconcile` and `resume-sales` refuse to resume the sale with an ack quorum of 1.',
    gain: 'One more lost disk lost the new sales.',
    step: 'In your procedure for a recovery, replace the lost nodes before you resume the sale, or add `--single-copy`.',
  },
  'reconcile-archive': {
    title: 'The reconciliation of a snapshot that is over two days old needs `--archive` or `--no-archive`.',
    gain: 'A ticket that had been changed to an archived train could be refunded after its journey.',
    step: 'Add one of them to `railkv payments reconcile` in your procedure for a restore. A program passes `archivedRuns`.',
  },
  'retry-after-restore': {
    title:
      'A failed refund of an order from before a restore or a recovery is retried only with `--not-paid`.',
    gain: 'The note that had closed the refund could be lost, so its buyer was paid twice.',
    step: 'Check that the buyer was not paid another way, and add `--not-paid` to `railkv payments retry`, or `notPaid` to `payments.retryRefunds`.',
  },
  'deploy-settings': {
    title:
      '`railkv deploy` refuses a change of the sales mode, the removal of a trusted agency, and a change of the settings that name buyers.',
    gain: 'The cluster ignored the first two, and a new OpenID issuer or subject claim cut buyers off from their orders.',
    step: 'After such an edit, make the change with `railkv sales` and deploy with `--sales-changed`, or accept the new names with `--accept-secret name`.',
  },
  'stray-transfers': {
    title: 'A change of trains is not sold if a row of `transfers` with an unknown station may forbid it.',
    gain: 'The change of a misspelt row was sold with the default time.',
    step: 'Before the upgrade, correct or remove each row of the rules file whose station the cluster does not know. After a search for connections, `railkv status` lists them as `transfers-unmatched`.',
  },
  'contradictory-plans': {
    title:
      'A plan that contradicts itself is refused, such as one whose `dayStartMs` is not the start of its date in its time zone.',
    gain: 'A train could leave an hour or a week from the time that it was sold for. A run that can never be on sale, and a sale time or `sinceMs` in seconds, are refused too.',
    step: 'Before the upgrade, make each program that calls `tickets.publish` pass noon minus 12 hours in the zone of the plan. With the SDK of 0.10, omit `dayStartMs`. The timetable import needs no change.',
  },
  'latest-reads': {
    title:
      'A read of a key or an order fails while its group has no quorum, unless the caller asks for a weaker read.',
    gain: 'In an outage, `kv.get` returned an overwritten value, and `tickets.order` showed a refunded order as sold. The field `fallback` and its type `KvRead` are gone.',
    step: "Before you upgrade the SDK or the command, pass `read: 'session'` or `--read stale` to each read that must work in an outage and can use older data. A raw gRPC read needs its message `read` for that.",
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
      'A gRPC refund, ticket change or quote needs `all_passengers` or a passenger, and `rooms.create` refuses an empty `line`.',
    gain: 'An empty selection refunded every ticket of the order, or closed the sale of every line.',
    step: 'Before the upgrade, make each gRPC program that omits `passenger_ids` in a call of `Sales` or `Orders` set `all_passengers`, which 0.9 ignores. Omit an empty `line`. Refunds by the SDK, the CLI and HTTP need no change.',
  },
  'relative-changes': {
    title: 'A script cannot repeat `railkv run amend --shift` or `railkv room extend --by` by accident.',
    gain: 'A repeat after exit code 3 moved the times, or extended the room, twice.',
    step: 'Add `--base-version` to each `--shift` with `--yes`. Replace `room extend --by` with `--until` in scripts.',
  },
  'additions-need-ids': {
    title:
      'A transaction with `add` needs an idempotency key over HTTP and typed gRPC, unless a condition fixes the revision of the key.',
    gain: 'A retry after a timeout added twice.',
    step: 'Before the upgrade, send `Idempotency-Key` or `request_id` with each such transaction.',
  },
  'own-ids': {
    title:
      'From level 32, a request id of the caller lasts 24 hours, and a generated one is refused after its expiry.',
    gain: 'A write that was repeated after a crash ran twice, because its id was forgotten after a minute.',
    step: 'Before the level rises, make each program use a new id for each write, also after a refusal. A program that repeats a call after more than a minute must choose the id itself. On a full disk, delete keys without an id.',
  },
  'retry-option': {
    title:
      'The option `retry` of `orders.place` and of bookings is removed, because every key of the caller counts as a possible repeat.',
    gain: 'Without it, a repeated key could get `SOLD_OUT` while its first attempt took a seat.',
    step: 'Delete `retry: true` when you upgrade the SDK. After `SOLD_OUT`, order with a new key.',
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
    title:
      'From level 32, a repeated call and `settle` return the order as it is now, and not as the first call returned it.',
    gain: 'A repeated `hold` reported `held` for a hold that had expired or was cancelled, so a backend charged for it.',
    step: "With the SDK of 0.10, the typed gRPC calls and the CLI, check the order's `state` after every call that has a request id of your own. Take the tickets of a refund from `refunded`.",
  },
  'run-results': {
    title: '`tickets.publish` and the other writes of a run return an object, and not `undefined`.',
    gain: 'The object says whether the call was a replay.',
    step: 'When you upgrade the SDK, change each TypeScript function that returns such a result as `Promise<void>`, and let each mock of these calls return `{}`.',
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
    gain: 'The railway kept the fares of a train that never left, because its passengers counted as arrived.',
    step: 'Add `--since start`, `--since now` or a duration to each such `railkv run cancel` and `run amend` in a script, and `sinceMs` to each such call of the SDK or gRPC.',
  },
  'railway-zone': {
    title: 'Times that belong to no train use the time zone of the trains, and not Asia/Shanghai.',
    gain: 'A waiting room for 08:00 in Berlin ran from 01:00 to 03:00, and the daily limits reset in the afternoon.',
    step: 'Add `--timezone` to a `railkv room` command that runs before any train is published, or whose trains have several zones. Check the times of existing rooms, which keep their instants. To keep the former reset of the daily limits, add `timezone: Asia/Shanghai` to the order rules.',
  },
  'unopened-room': {
    title: '`railkv room end` needs `--sell-now` before the room has opened.',
    gain: 'Ending a room to correct it sold its trains without a queue.',
    step: 'Add `--sell-now` to such a command, or correct the room with `railkv room create --replace` once the cluster has level 32.',
  },
  'shared-seats': {
    title:
      'Of the portions of a train that have the same coaches, only one sells their common section, and the import then exits with code 1.',
    gain: 'Each seat of a train that divides or merges was sold twice, and a trip with further stations was dropped as a duplicate.',
    step: 'Give each portion its own coaches with a layout rule that has `stations`, and import with `--amend`, which also adds the dropped stations. Read `sharedSeats` in place of the warning `SHARED_SECTION`. `railkv doctor` names the runs that already share seats.',
  },
  'own-runs': {
    title: 'A feed cancels only the runs that it has published, which a run records from level 32.',
    gain: '`--amend` cancelled and refunded an extra train that was published separately.',
    step: 'If the feed is the only source of its lines, add `--adopt` to `timetable follow --amend` and `timetable import --amend` until the runs from below level 32 have departed. Otherwise cancel those that `status` reports as `runs-unamended` with `railkv run cancel`.',
  },
  'running-train': {
    title:
      'While a train of another service date is running, a command that changes a run or checks a ticket refuses `--date today`, and one that shows a run takes the train on its way.',
    gain: 'After midnight, `check` rejected the passengers on board, and `run delay` delayed the train of the next night.',
    step: 'In a script, pass the service date, such as `--date 2026-12-03`, also to `railkv check`, whose default is `today`.',
  },
  'named-encodings': {
    title:
      'A file without a byte order mark is read as UTF-8 unless its encoding is named, and a UTF-8 file is refused if another encoding is named.',
    gain: 'No guess decides how a station, a fare or a message is spelled.',
    step: 'Before the upgrade, save each file that `railkv doctor` names as UTF-8, including its comments, and check other feeds with `railkv timetable import --dry-run`. Or name the encoding of a file or folder, as in `RAILKV_ENCODING=cluster.yaml=gbk,fares=gbk`. Remove `--encoding` from the commands for a UTF-8 feed, and give `railkv start` `--encoding utf-8` once. A secret of random bytes keeps its value if you convert it with `node -e \'process.stdout.write(fs.readFileSync(0, "utf8"))\' < OLD > NEW`.',
  },
  aliases: {
    title: 'The aliases and deprecated names of the SDK and the CLI are gone.',
    gain: 'Each call, option and type has one name.',
    step: 'Replace each name as the table under Removed names in the changelog says. The replacements work with 0.9 too, and cluster files need no change.',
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
    title: 'The calls that only railkv uses itself have left the types and the reference of the SDK.',
    gain: 'An application is not offered calls that bypass the order service or read raw replicas.',
    step: 'If a program makes one of the internal calls under Removed names in the changelog, use the replacement that is listed there.',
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
    title: 'The SDK and JSON output return the sales mode `notify` under that name, instead of `told`.',
    gain: 'A script could not compare the mode that it had set with the one that it read.',
    step: 'Before you upgrade the SDK or the command, make each program that compares `sales` with `told` accept `notify` too.',
    surface: [
      'railkv/client connect > result > Promise[0] > cluster > describe > result > Promise[0] > sales lost the value told',
      'railkv/client type Cluster > sales lost the value told',
      'railkv/client type SalesMode lost the value told',
    ],
  },
  floor: {
    title:
      'A cluster of a release before 0.9 upgrades with one stop, and a node refuses an outbox consumer that states a level below 31.',
    gain: 'An old service could mark a task as done without doing it.',
    step: 'From 0.1 to 0.8, follow "Upgrading from a release before 0.9" in the manual. Release a level that is held below 31 first. In a hand-written consumer of `Owed/Follow`, set `FollowRequest.level` to 31 or more.',
  },
} as const satisfies Record<string, Break>;

export type BreakId = keyof typeof BREAKS;
