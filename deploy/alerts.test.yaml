# Tests of alerts.yaml. Each test checks that exactly one alert fires, or none. Run: promtool test rules deploy/alerts.test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 30s
tests:
  - name: an election, a sold-out train and a paused room raise no alert
    interval: 30s
    input_series:
      - &polled { series: 'railkv_status_age_seconds{instance="w1"}', values: 5x130 }
      - { series: 'up{job="railkv-node", instance="n1"}', values: 1x9 0 1x9 }
      - { series: 'railkv_problems{instance="w1", kind="group-without-leader"}', values: 0x9 3 0x9 }
      - { series: 'railkv_notes{instance="w1", kind="versions-differ"}', values: 1x20 }
      - { series: 'railkv_status_age_seconds{instance="w2"}', values: 0+30x20 }
      - { series: 'railkv_digest_differences{instance="n1"}', values: 0x20 }
      - { series: 'railkv_commands_total{instance="n1", outcome="SOLD_OUT"}', values: 0+9000x20 }
      - { series: 'railkv_commands_total{instance="n1", outcome="SERVER_BUSY"}', values: 0+9x20 }
      - { series: 'railkv_web_refusals_total{instance="w1", cause="rate"}', values: 0+900x20 }
      - { series: 'railkv_web_view_age_seconds{instance="w1"}', values: 3x20 }
      - { series: 'railkv_web_sign_ins_total{instance="w1", result="succeeded"}', values: 0+20x20 }
      - { series: 'railkv_web_sign_ins_total{instance="w1", result="refused"}', values: 0+30x20 }
      - { series: 'railkv_web_sign_ins_total{instance="w1", result="failed"}', values: 0+1x20 }
      - { series: 'railkv_command_seconds_bucket{instance="n1", le="0.0438"}', values: 0+1000x20 }
      - { series: 'railkv_command_seconds_bucket{instance="n1", le="+Inf"}', values: 0+1001x20 }
      - { series: 'railkv_web_request_seconds_count{instance="w1", app="api", route="/v1/orders", status="409"}', values: 0+900x20 }
      - { series: 'railkv_owed_money_oldest_ms{instance="n1"}', values: 4000x20 }
      - { series: 'railkv_room_open{instance="s1", room="moving"}', values: 1x20 }
      - { series: 'railkv_room_waiting{instance="s1", room="moving"}', values: 5000x20 }
      - { series: 'railkv_room_serving{instance="s1", room="moving"}', values: 0+100x20 }
      - { series: 'railkv_room_open{instance="s1", room="paused"}', values: 0x20 }
      - { series: 'railkv_room_waiting{instance="s1", room="paused"}', values: 5000x20 }
      - { series: 'railkv_room_serving{instance="s1", room="paused"}', values: 700x20 }
      - { series: 'railkv_room_open{instance="s1", room="empty"}', values: 1x20 }
      - { series: 'railkv_room_waiting{instance="s1", room="empty"}', values: 0x20 }
      - { series: 'railkv_room_serving{instance="s1", room="empty"}', values: 700x20 }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[10m])
        eval_time: 10m
        exp_samples: []

  - name: a problem pages once, although two gateways report it
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_problems{job="railkv-web", instance="w1", kind="replica-damaged"}', values: 1x20 }
      - { series: 'railkv_problems{job="railkv-web", instance="w2", pod="w2", kind="replica-damaged"}', values: 1x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvProblem", job="railkv-web", kind="replica-damaged", severity="critical"}', value: 1 }

  - name: a certificate that expires soon only warns
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_problems{job="railkv-web", instance="w1", kind="certificate"}', values: 1x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvMinorProblem", job="railkv-web", kind="certificate", severity="warning"}', value: 1 }

  - name: a failing mail server is a warning, because sales continue
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_problems{instance="w1", kind="mail-failing"}', values: 1x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvMinorProblem", kind="mail-failing", severity="warning"}', value: 1 }

  - name: a node is isolated
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_problems{instance="w1", kind="node-isolated"}', values: 0x19 1 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvNetworkFault", kind="node-isolated", severity="critical"}', value: 1 }

  - name: the certificate of a service process has a week left
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_certificate_expiry_timestamp_seconds{instance="s1", use="service"}', values: 604800x20 }
      - { series: 'railkv_certificate_expiry_timestamp_seconds{instance="w1", use="shop"}', values: 2592000x20 }
      # This one has just been issued for a week.
      - { series: 'railkv_certificate_expiry_timestamp_seconds{instance="w1", use="https"}', values: 604800x20 }
      - { series: 'railkv_certificate_start_timestamp_seconds{instance="w1", use="https"}', values: 0x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvCertificateExpires", instance="s1", severity="warning", use="service"}', value: 1 }

  - name: a gateway has refused a certificate, and has another list of withdrawn holders
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_credential_findings{instance="w1", use="https", state="refused"}', values: 1x30 }
      - { series: 'railkv_credential_findings{instance="w1", use="shop", state="ignored"}', values: 1x30 }
      - { series: 'railkv_withdrawn_checksum{instance="w1"}', values: 7x30 }
      - { series: 'railkv_withdrawn_checksum{instance="n1"}', values: 8x30 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 11m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvCredentialUnusable", instance="w1", severity="warning", state="refused", use="https"}', value: 1 }
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvWithdrawalsDiffer", severity="warning"}', value: 1 }

  - name: the timetable has been short for an hour
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_notes{instance="w1", kind="window-short"}', values: 1x130 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 65m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvTimetableRunsOut", kind="window-short", severity="warning"}', value: 1 }

  - name: no console can read the cluster
    interval: 30s
    input_series:
      - { series: 'railkv_status_age_seconds{instance="w1"}', values: 0+30x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvStatusUnknown", severity="critical"}', value: 1 }

  - name: no console runs
    interval: 30s
    input_series:
      - { series: 'up{job="railkv-node", instance="n1"}', values: 1x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvStatusUnknown", severity="critical"}', value: 1 }

  - name: a node cannot be scraped
    interval: 30s
    input_series:
      - *polled
      - { series: 'up{job="railkv-node", instance="n2"}', values: 1 1 0x18 }
      - { series: 'up{job="other", instance="x"}', values: 0x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvTargetDown", instance="n2", job="railkv-node", severity="warning"}', value: 1 }

  - name: the disk of a node hangs
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_node_can_acknowledge{instance="n3"}', values: 1 1 0x18 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvNodeCannotAcknowledge", instance="n3", severity="critical"}', value: 1 }

  - name: replicas differed
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_digest_differences{instance="n1"}', values: 0x5 1x14 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvReplicasDiffered", instance="n1", severity="critical"}', value: 1 }

  - name: a node refuses 5% of its commands
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_commands_total{instance="n1", outcome="DONE"}', values: 0+950x20 }
      - { series: 'railkv_commands_total{instance="n1", outcome="SERVER_BUSY"}', values: 0+50x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvNodeBusy", instance="n1", severity="warning"}', value: 1 }

  - name: a service process refuses 5% of its calls
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_services_call_seconds_count{instance="s1", method="Orders/Get", reason="OK"}', values: 0+950x20 }
      - { series: 'railkv_services_call_seconds_count{instance="s1", method="Orders/Place", reason="SERVER_BUSY"}', values: 0+50x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvServicesBusy", instance="s1", severity="warning"}', value: 1 }

  - name: the polls of a gateway fail
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_web_view_age_seconds{instance="w1"}', values: 0+30x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvViewOld", instance="w1", severity="warning"}', value: 1 }

  - name: a gateway refuses searches
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_web_refused_total{instance="w1", class="search"}', values: 0+30x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvGatewayBusy", class="search", instance="w1", severity="warning"}', value: 1 }

  - name: 5% of the commands take over 0.75 s
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_command_seconds_bucket{instance="n1", le="0.748"}', values: 0+95x20 }
      - { series: 'railkv_command_seconds_bucket{instance="n1", le="1.12"}', values: 0+100x20 }
      - { series: 'railkv_command_seconds_bucket{instance="n1", le="+Inf"}', values: 0+100x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvSlowCommands", instance="n1", severity="warning"}', value: 1 }

  - name: 5% of the orders take over 2 s
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_services_call_seconds_bucket{instance="s1", method="Orders/Place", reason="OK", le="2"}', values: 0+95x20 }
      - { series: 'railkv_services_call_seconds_bucket{instance="s1", method="Orders/Place", reason="OK", le="5"}', values: 0+100x20 }
      - { series: 'railkv_services_call_seconds_bucket{instance="s1", method="Orders/Place", reason="OK", le="+Inf"}', values: 0+100x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvSlowOrders", method="Orders/Place", severity="warning"}', value: 1 }

  - name: 5% of the API requests fail
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_web_request_seconds_count{instance="w1", app="api", route="/v1/offers", status="200"}', values: 0+950x20 }
      - { series: 'railkv_web_request_seconds_count{instance="w1", app="api", route="/v1/orders", status="503"}', values: 0+50x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvWebErrors", app="api", instance="w1", severity="critical"}', value: 1 }

  - name: the client secret has expired
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_web_sign_ins_total{instance="w1", result="succeeded"}', values: 50x20 }
      - { series: 'railkv_web_sign_ins_total{instance="w1", result="failed"}', values: 0+3x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvSignInsFail", instance="w1", severity="critical"}', value: 1 }

  - name: no account has a required claim
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_web_sign_ins_total{instance="w1", result="succeeded"}', values: 50x20 }
      - { series: 'railkv_web_sign_ins_total{instance="w1", result="refused"}', values: 0+3x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvSignInsFail", instance="w1", severity="critical"}', value: 1 }

  - name: a refund is not sent
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_owed_money_oldest_ms{instance="n1"}', values: 0+30000x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvMoneyPending", severity="warning"}', value: 1 }

  - name: a refund failed
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_owed_money_failed{instance="n1"}', values: 0 1x19 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvRefundFailed", severity="critical"}', value: 1 }

  - name: a payment is disputed
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_payment_differences_open{instance="s1"}', values: 0x20 }
      - { series: 'railkv_payment_chargebacks_open{instance="s1"}', values: 0 1x19 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvPaymentsDiffer", severity="critical"}', value: 1 }

  - name: reconciliation does not complete
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_reconciliation_checkpoint_age_ms{instance="s1", provider="stripe"}', values: 2100000+30000x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvReconciliationLate", provider="stripe", severity="critical"}', value: 1 }

  - name: the backup falls behind, which one restarted node does not show
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_backup_lag_seconds{instance="n1"}', values: 1x10 31+30x9 }
      - { series: 'railkv_backup_lag_seconds{instance="n2"}', values: Inf+0x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvBackupBehind", severity="critical"}', value: 1 }

  - name: an open room stops admitting
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_room_open{instance="s1", room="spring"}', values: 1x20 }
      - { series: 'railkv_room_waiting{instance="s1", room="spring"}', values: 5000x20 }
      - { series: 'railkv_room_serving{instance="s1", room="spring"}', values: 0+100x5 500x14 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvRoomStandsStill", room="spring", severity="critical"}', value: 1 }

  - name: a stale console and a node's old backup report raise no alert, although each target has labels of its own
    interval: 30s
    input_series:
      - { series: 'railkv_status_age_seconds{namespace="a", instance="w1", pod="w1"}', values: 5x20 }
      - { series: 'railkv_status_age_seconds{namespace="a", instance="w2", pod="w2"}', values: 0+30x20 }
      - { series: 'railkv_passengers_can_buy{namespace="a", instance="w2", pod="w2"}', values: 1x5 0x14 }
      - { series: 'railkv_problems{namespace="a", instance="w2", pod="w2", kind="sales-refused"}', values: 0x5 1x14 }
      - { series: 'railkv_backup_lag_seconds{namespace="a", instance="n1", pod="n1"}', values: 2x20 }
      - { series: 'railkv_backup_lag_seconds{namespace="a", instance="n2", pod="n2"}', values: 900x20 }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[10m])
        eval_time: 10m
        exp_samples: []

  - name: the console of one namespace is gone
    interval: 30s
    input_series:
      - *polled
      - { series: 'up{job="railkv-node", namespace="a", instance="n1", pod="n1"}', values: 1x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvStatusUnknown", namespace="a", severity="critical"}', value: 1 }

  - name: an empty cluster, a gateway that drains and one refused visitor raise no alert
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_passengers_can_buy{instance="w1"}', values: 0x20 }
      - { series: 'railkv_notes{instance="w1", kind="nothing-on-sale"}', values: 1x20 }
      - { series: 'railkv_web_view_dates{instance="w2"}', values: 3x9 stale _ 3x8 }
      - { series: 'railkv_web_shop_serving{instance="w2"}', values: 1x9 stale _ 0 1x7 }
      - { series: 'railkv_web_ready{instance="w2"}', values: 1x8 0 stale _ 0 1x7 }
      - { series: 'railkv_web_visitors{instance="w2", request="read", outcome="refused"}', values: 1x20 }
      - { series: 'railkv_web_visitors{instance="w2", request="read", outcome="served"}', values: 0x20 }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[10m])
        eval_time: 10m
        exp_samples: []

  - name: a dead node that harms no passenger only warns
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_problems{instance="w1", kind="node-silent"}', values: 1x20 }
      - { series: 'railkv_passengers_can_buy{instance="w1"}', values: 1x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvMinorProblem", kind="node-silent", severity="warning"}', value: 1 }

  - name: some lines do not sell
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_passengers_can_buy{instance="w1"}', values: 0.5x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvPassengersCannotBuy", severity="critical", cause="cluster"}', value: 1 }

  - name: the last shop has disappeared from service discovery
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_web_view_dates{instance="w2"}', values: 3 3 stale }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvPassengersCannotBuy", severity="critical", cause="no-shop"}', value: 1 }

  - name: one of two shops is cut off from the nodes, and so is the only shop of another cluster
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_web_view_dates{instance="w1"}', values: 3x20 }
      - { series: 'railkv_web_view_dates{instance="w2"}', values: 3x20 }
      - { series: 'railkv_web_shop_serving{instance="w2"}', values: 0x20 }
      - { series: 'railkv_web_ready{instance="w2"}', values: 0x20 }
      - { series: 'railkv_web_view_dates{cluster="b", instance="w3"}', values: 3x20 }
      - { series: 'railkv_web_shop_serving{cluster="b", instance="w3"}', values: 0x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvGatewayNotReady", instance="w2", severity="warning"}', value: 1 }
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvPassengersCannotBuy", severity="critical", cause="no-shop", cluster="b"}', value: 1 }

  - name: a shop refuses the changes of its visitors
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_web_visitors{instance="w1", request="read", outcome="served"}', values: 900x20 }
      - { series: 'railkv_web_visitors{instance="w1", request="read", outcome="refused"}', values: 5x20 }
      - { series: 'railkv_web_visitors{instance="w1", request="change", outcome="served"}', values: 0x20 }
      - { series: 'railkv_web_visitors{instance="w1", request="change", outcome="refused"}', values: 5x20 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvPassengersCannotBuy", severity="critical", cause="refusals", instance="w1"}', value: 1 }

  - name: a shop refuses most requests of what looks like one visitor
    interval: 30s
    input_series:
      - *polled
      - { series: 'railkv_web_request_seconds_count{instance="w1", app="shop", route="refused", status="429"}', values: 0+900x30 }
      - { series: 'railkv_web_request_seconds_count{instance="w1", app="shop", route="GET /", status="200"}', values: 0+100x30 }
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - { labels: 'ALERTS{alertstate="firing", alertname="RailkvRequestsRefused", instance="w1", severity="warning"}', value: 1 }
