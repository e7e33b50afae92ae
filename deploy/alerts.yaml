# Prometheus alert rules for railkv. Add this file to rule_files, and give every scrape job a name that begins with "railkv".
# Scrape at least every 30 s, because some rules compare samples within one minute.
# Targets belong to one cluster if their labels `cluster` and `namespace` are equal or absent. They may have any other labels.
# docs/metrics.md has a scrape configuration. After a change, run: promtool test rules deploy/alerts.test.yaml
groups:
  - name: railkv
    rules:
      # A console keeps its last values while it cannot read the cluster, so the rules ignore a status that is older than a minute.
      - alert: RailkvPassengersCannotBuy
        expr: >-
          min by (cluster, namespace) (
            railkv_passengers_can_buy
            unless railkv_status_age_seconds > 60
            unless ignoring (kind) railkv_notes{kind="nothing-on-sale"} > 0
          ) < 1
        for: 1m
        labels: { severity: critical, cause: cluster }
        annotations:
          summary: 'Passengers cannot buy {{ if gt $value 0.0 }}some{{ else }}any{{ end }} tickets.'
          remedy: 'Do not stop any node. Read the cause in the first line, and follow the first step: railkv status'

      # Only a shop has a view. Its history is needed, because service discovery removes dead targets.
      - alert: RailkvPassengersCannotBuy
        expr: >-
          count by (cluster, namespace) (last_over_time(railkv_web_view_dates[1d]))
          unless count by (cluster, namespace) (railkv_web_view_dates unless railkv_web_shop_serving == 0)
        for: 2m
        labels: { severity: critical, cause: no-shop }
        annotations:
          summary: No gateway serves the shop, although one did within the last day.
          remedy: 'Start a gateway, or read at its /readyz why it cannot serve; to check the nodes: railkv status'

      # The count covers the last minute, so a short burst of refusals has left it before the alert fires.
      - alert: RailkvPassengersCannotBuy
        expr: >-
          max without (request, outcome) (
            railkv_web_visitors{outcome="refused"} >= 3 > ignoring (outcome) railkv_web_visitors{outcome="served"}
          )
        for: 2m
        labels: { severity: critical, cause: refusals }
        annotations:
          summary: 'The shop at {{ $labels.instance }} refuses most of its visitors.'
          remedy: 'Read the cause in the metric railkv_web_refusals_total, correct web.trustedProxies, web.publicUrl or web.limits, and restart the gateway: railkv web'

      # These kinds are reported only after some seconds without contact, so the alert does not wait any longer.
      - alert: RailkvNetworkFault
        expr: >-
          max by (cluster, namespace, job, kind) (
            railkv_problems{kind=~"node-isolated|network-partition|node-unreachable|provider-unreachable"}
            unless ignoring (kind) railkv_status_age_seconds > 60
          ) > 0
        labels: { severity: critical }
        annotations:
          summary: 'The cluster has {{ $value }} network faults of the kind {{ $labels.kind }}.'
          remedy: 'Do not stop any node. List the broken links, and see whether passengers can buy: railkv status'

      - alert: RailkvProblem
        expr: >-
          max by (cluster, namespace, job, kind) (
            railkv_problems{kind!~"node-isolated|network-partition|node-unreachable|provider-unreachable|backup-behind|node-silent|node-connecting|node-behind|service-silent|cache-too-small|certificate|service-certificate|gateway-certificate|credential-refused|clock|job-overdue|service-missing|messages-late|messages-given-up|mail-failing|queue-unreachable|queue-refuses"}
            unless ignoring (kind) railkv_status_age_seconds > 60
          ) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The cluster has {{ $value }} problems of the kind {{ $labels.kind }}.'
          remedy: 'Open the console, or list each problem with its next step: railkv status'

      # Sales continue with these kinds of problems.
      - alert: RailkvMinorProblem
        expr: >-
          max by (cluster, namespace, job, kind) (
            railkv_problems{kind=~"node-silent|node-connecting|node-behind|service-silent|cache-too-small|certificate|service-certificate|gateway-certificate|credential-refused|clock|job-overdue|service-missing|messages-late|messages-given-up|mail-failing|queue-unreachable|queue-refuses"}
            unless ignoring (kind) railkv_status_age_seconds > 60
          ) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The cluster has {{ $value }} problems of the kind {{ $labels.kind }}.'
          remedy: 'Open the console, or list each problem with its next step: railkv status'

      - alert: RailkvTimetableRunsOut
        expr: max by (cluster, namespace, job, kind) (railkv_notes{kind="window-short"}) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: Trains are on sale only for the next few days.
          remedy: 'Publish further dates, or read the output of the process that should: railkv timetable follow FEED --days N'

      # The alerts above depend on the poll of a gateway that serves the console.
      - alert: RailkvStatusUnknown
        expr: >-
          min by (cluster, namespace) (railkv_status_age_seconds) > 60
          or count by (cluster, namespace) (up{job=~"railkv.*"}) unless count by (cluster, namespace) (railkv_status_age_seconds)
          or on () absent(railkv_status_age_seconds)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No console has read the cluster for two minutes, so its problems are unknown.
          remedy: 'Check that the nodes respond: railkv status; if they do, start or check the console: railkv web --only console'

      # A short-lived certificate is reported only in the last third of its lifetime.
      - alert: RailkvCertificateExpires
        expr: >-
          (railkv_certificate_expiry_timestamp_seconds - time()) / 86400 < 14
          unless railkv_certificate_expiry_timestamp_seconds - time()
          >= (railkv_certificate_expiry_timestamp_seconds - railkv_certificate_start_timestamp_seconds) / 3
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The {{ $labels.use }} certificate of {{ $labels.instance }} expires in {{ $value | humanize }} days.'
          remedy: 'Renew it and replace the file, which needs no restart; to see what a file contains: railkv cert show FILE'

      - alert: RailkvCredentialUnusable
        expr: railkv_credential_findings{state=~"refused|faulty"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'A {{ $labels.use }} credential file of {{ $labels.instance }} is {{ $labels.state }}.'
          remedy: 'Correct the file that the log of that process names, before the process restarts; to see what a file contains: railkv cert show FILE'

      - alert: RailkvWithdrawalsDiffer
        expr: count by (cluster, namespace) (count_values by (cluster, namespace) ("checksum", railkv_withdrawn_checksum)) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The processes use {{ $value }} different lists of withdrawn holders.'
          remedy: 'Copy withdrawn.txt to every machine. The metric railkv_withdrawn_holders shows the gateways that differ, and this command the other processes: railkv status'

      # Other alerts are critical if the loss of the process harms passengers or hides the status.
      - alert: RailkvTargetDown
        expr: up{job=~"railkv.*"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Prometheus cannot scrape {{ $labels.instance }} of the job {{ $labels.job }}.'
          remedy: 'Read the end of the log of that process, and start it again; to see the effect on sales: railkv status'

      # This reads the node itself, so it works without a console.
      - alert: RailkvNodeCannotAcknowledge
        expr: railkv_node_can_acknowledge == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The disk of {{ $labels.instance }} hangs or has no space, so the node cannot acknowledge sales.'
          remedy: 'Do not stop another node. Check that disk, and see whether passengers can buy: railkv status'

      # A replica that differs is replaced automatically, so the problem may be gone before the next poll.
      - alert: RailkvReplicasDiffered
        expr: increase(railkv_digest_differences[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} found replicas of one group with different data.'
          remedy: 'Keep all data directories, follow docs/disasters.md#diverged-replicas, and check the groups: railkv doctor'

      - alert: RailkvNodeBusy
        expr: >-
          sum without (outcome) (rate(railkv_commands_total{outcome="SERVER_BUSY"}[2m]))
          / sum without (outcome) (rate(railkv_commands_total[2m])) > 0.01
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} refuses {{ $value | humanizePercentage }} of its commands as busy.'
          remedy: 'Find the hot lines: railkv top; then split their groups, add nodes, or queue the buyers: railkv room create --help'

      - alert: RailkvServicesBusy
        expr: >-
          sum without (method, reason) (rate(railkv_services_call_seconds_count{reason="SERVER_BUSY"}[2m]))
          / sum without (method, reason) (rate(railkv_services_call_seconds_count[2m])) > 0.01
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} refuses {{ $value | humanizePercentage }} of its calls as busy.'
          remedy: 'If the nodes are not busy too, start another service process: railkv services'

      - alert: RailkvGatewayBusy
        expr: rate(railkv_web_refused_total[2m]) > 0.1
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is overloaded, and refuses requests of the class {{ $labels.class }}.'
          remedy: 'If the nodes and the services are not slow, start another gateway: railkv web --only shop'

      # A load balancer sends such a gateway no requests, so no other metric of it shows errors.
      - alert: RailkvGatewayNotReady
        expr: railkv_web_ready == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'The gateway {{ $labels.instance }} is not ready.'
          remedy: 'Read the reason at its /readyz, and check its connections to the nodes, and then the cluster: railkv status'

      # This is one noisy client, or all visitors behind a proxy that sends no X-Forwarded-For.
      - alert: RailkvRequestsRefused
        expr: >-
          sum without (app, route, status) (rate(railkv_web_request_seconds_count{app=~"api|shop", route="refused", status=~"4.."}[2m]))
          / sum without (app, route, status) (rate(railkv_web_request_seconds_count{app=~"api|shop"}[2m])) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} refuses {{ $value | humanizePercentage }} of its requests.'
          remedy: 'Read the cause in the metric railkv_web_refusals_total, and check that the proxy forwards Host and X-Forwarded-For; for the settings: railkv web --help'

      - alert: RailkvViewOld
        expr: railkv_web_view_age_seconds > 15
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} answers searches from a view whose oldest seat counts were read {{ $value | humanizeDuration }} ago.'
          remedy: 'Check the CPU of that gateway and its connections to the nodes, and then the cluster: railkv status'

      - alert: RailkvSlowCommands
        expr: histogram_quantile(0.99, rate(railkv_command_seconds_bucket[5m])) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The p99 latency of commands on {{ $labels.instance }} is {{ $value | humanizeDuration }}.'
          remedy: 'Look for a slow disk in railkv_synced_write_seconds, and for a busy node or a hot line: railkv top'

      - alert: RailkvSlowOrders
        expr: >-
          histogram_quantile(0.99, sum by (cluster, namespace, job, method, le) (rate(railkv_services_call_seconds_bucket{method="Orders/Place"}[5m]))) > 2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The p99 latency of placing an order is {{ $value | humanizeDuration }}.'
          remedy: 'Check whether the nodes are slow: railkv top; if they are not, start another service process: railkv services'

      - alert: RailkvWebErrors
        expr: >-
          sum without (route, status) (rate(railkv_web_request_seconds_count{app=~"api|shop", status=~"5.."}[2m]))
          / sum without (route, status) (rate(railkv_web_request_seconds_count{app=~"api|shop"}[2m])) > 0.01
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} answers {{ $value | humanizePercentage }} of the {{ $labels.app }} requests with a 5xx status.'
          remedy: 'For 503 and 504, check the nodes and the services: railkv status; for 500, read the log of that gateway'

      # The second condition finds a mistake that looks like the visitors' own, such as a required claim that no account has.
      - alert: RailkvSignInsFail
        expr: >-
          sum without (result) (increase(railkv_web_sign_ins_total{result="failed"}[10m])) > 2
          > sum without (result) (increase(railkv_web_sign_ins_total{result="succeeded"}[10m]))
          or sum without (result) (increase(railkv_web_sign_ins_total{result="refused"}[30m])) > 20
          unless sum without (result) (increase(railkv_web_sign_ins_total{result="succeeded"}[30m])) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'Most sign-ins at {{ $labels.instance }} fail, so visitors without a session cannot buy.'
          remedy: 'Read "sign-in failed" and "sign-in refused" in the log of that gateway, correct web.oidc or its secret, and restart it: railkv web'

      - alert: RailkvMoneyPending
        expr: max by (cluster, namespace, job) (railkv_owed_money_oldest_ms) / 1000 > 300
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'A payment or refund has been pending for {{ $value | humanizeDuration }}.'
          remedy: 'Check that a payment service runs and reaches its provider: railkv status; list the orders: railkv payments'

      - alert: RailkvRefundFailed
        expr: sum by (cluster, namespace, job) (railkv_owed_money_failed) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The refunds of {{ $value }} orders failed, and are not retried without an operator.'
          remedy: 'Find the cause with railkv payments --failed, and then run railkv payments retry or railkv payments close'

      - alert: RailkvPaymentsDiffer
        expr: max by (cluster, namespace, job) (railkv_payment_differences_open + railkv_payment_chargebacks_open) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} payments differ from their orders or are disputed.'
          remedy: 'List them with their next step: railkv payments differences'

      - alert: RailkvReconciliationLate
        expr: min by (cluster, namespace, job, provider) (railkv_reconciliation_checkpoint_age_ms) / 1000 > 35 * 60
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The payments at {{ $labels.provider }} have not been reconciled for {{ $value | humanizeDuration }}.'
          remedy: 'Find the cause: railkv payments reconcile --dry-run --last 1h'

      - alert: RailkvBackupBehind
        expr: min by (cluster, namespace, job) (railkv_backup_lag_seconds) > 30
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The backup has no restore point from the last 30 seconds, so a restore would lose the later sales.'
          remedy: 'Find the cause: railkv status'

      - alert: RailkvRoomStandsStill
        expr: >-
          max by (cluster, namespace, job, room) (railkv_room_waiting and railkv_room_open == 1) > 0
          and max by (cluster, namespace, job, room) (changes(railkv_room_serving[1m])) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The waiting room {{ $labels.room }} admits no buyer, although {{ $value }} are waiting.'
          remedy: 'Resolve the problems of the cluster, and the queue continues where it stopped: railkv status'
