# Alert rules for Prometheus. Name the scrape job of the servers "roster".
groups:
  - name: roster
    rules:
      - alert: RosterDown
        expr: up{job="roster"} == 0
        for: 1m
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}"
      - alert: RosterMemberDisconnected
        expr: roster_member_connected == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} has no connection to {{ $labels.member }}"
      - alert: RosterDurableDataReadOnly
        expr: roster_durable_writable == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} cannot write durable data; /health/ready returns the reason"
      - alert: RosterDurableCopySilent
        expr: roster_durable_silent_voters > 0
        for: 1m
        annotations:
          summary: "Voters that do not replicate the Raft log: {{ $value }}; /health/ready of {{ $labels.instance }} names them"
      - alert: RosterDegraded
        expr: roster_problem{kind=~"member-unreachable|stale|disk|voters|replica"} == 1
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} reports the problem {{ $labels.kind }}; roster status shows the remedy"
      - alert: RosterRecoveryNeeded
        expr: roster_problem{kind=~"quorum-lost|data-lost"} == 1
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} has lost its durable data or its quorum for good; roster status shows the remedy"
      - alert: RosterSnapshotsFailing
        expr: roster_problem{kind=~"raft-snapshot|registry-snapshot"} == 1
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} reports the problem {{ $labels.kind }}; roster status shows the reason"
      - alert: RosterConfigHistoryFull
        expr: roster_problem{kind="config-history"} == 1
        annotations:
          summary: "{{ $labels.instance }} drops old versions of configurations early; roster status names the limit"
      - alert: RosterDiskNearlyFull
        expr: roster_problem{kind="disk-space"} == 1
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} rejects publishes of configurations, because a data disk is nearly full"
      - alert: RosterBudgetNearlyFull
        expr: roster_problem{kind="budget"} == 1
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} has nearly used up a budget; roster status names it and its largest user"
      - alert: RosterStandbySilent
        expr: roster_problem{kind="standby-silent"} == 1
        annotations:
          summary: "{{ $labels.instance }} has lost contact with the other site, so there may be no standby"
      - alert: RosterStandbyDiffers
        expr: roster_problem{kind="standby-differs"} == 1
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} differs from the other site; roster status names the difference"
      - alert: RosterCertificateExpiring
        expr: roster_problem{kind="certificate"} == 1
        for: 1m
        annotations:
          summary: "A certificate of {{ $labels.instance }} will expire soon, or is not valid now; roster status names it"
      - alert: RosterAuditLogFailing
        expr: roster_problem{kind="audit-log"} == 1
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} cannot write all audit events; roster status shows the reason"
      - alert: RosterSecretsUnreadable
        expr: roster_problem{kind="secrets"} == 1
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} cannot decrypt a configuration; roster status shows the reason"
      - alert: RosterFileRejected
        expr: roster_problem{kind="file-reload"} == 1
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} has rejected a changed file; roster status names it"
      - alert: RosterIdentityProviderFailing
        expr: roster_problem{kind="identity-provider"} == 1
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} cannot use an identity provider; roster status names it"
      - alert: RosterLogNotApplied
        expr: roster_problem{kind="log-not-applied"} == 1
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} has stopped applying the Raft log; roster status shows the reason"
      - alert: RosterClockJumped
        expr: roster_problem{kind="clock"} == 1
        annotations:
          summary: "The clock of {{ $labels.instance }} has jumped or is wrong; roster status shows by how much"
      - alert: RosterMemberListDiffers
        expr: roster_problem{kind="member-list"} == 1
        for: 30m
        annotations:
          summary: "The member list of {{ $labels.instance }} differs from the cluster; roster status shows how"
      - alert: RosterServiceUnavailable
        expr: max by (job, service_namespace, service_group, service_name) (roster_service_unavailable) == 1
        for: 2m
        annotations:
          summary: "Subscribers of {{ $labels.service_name }} in {{ $labels.service_namespace }} have no healthy instance"
      - alert: RosterManyServicesUnavailable
        expr: roster_unavailable_services > 100
        for: 2m
        annotations:
          summary: "{{ $value }} subscribed services on {{ $labels.instance }} have no healthy instance; only 100 have their own alert"
      - alert: RosterClientsRejected
        expr: roster_rejected_clients > 0
        for: 5m
        annotations:
          summary: "{{ $value }} clients cannot register at {{ $labels.instance }}; roster status names them"
      - alert: RosterRemovalsHeld
        expr: roster_held_removals > 0
        for: 2m
        annotations:
          summary: "{{ $labels.instance }} lost many clients at once, so self-preservation is active; suspended evictions: {{ $value }}"
      - alert: RosterRolloutRolledBack
        # The timestamp covers what the counter misses: a rollback before the first scrape, or just before a restart.
        expr: >-
          sum by (job) (increase(roster_rollout_outcomes_total{outcome="rolled-back"}[15m])) > 0
          or time() - max by (job) (roster_last_rollback_timestamp_seconds) < 900
        annotations:
          summary: "A canary rollout was rolled back automatically; roster status names the configuration"
      - alert: RosterLimitReached
        expr: sum by (instance, of) (increase(roster_refusals_total[5m])) > 0
        annotations:
          summary: "{{ $labels.instance }} has reached a limit and rejects {{ $labels.of }}s; its log names the limit"
      - alert: RosterPushesSlow
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(roster_push_delay_seconds_bucket[5m]))) > 1
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} takes more than a second to push changes to subscribers"
      - alert: RosterLoopsLate
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(roster_loop_delay_seconds_bucket[5m]))) > 0.5
        for: 5m
        annotations:
          summary: "The event loops of {{ $labels.instance }} are late: its machine is overloaded or was paused"
      - alert: RosterInternalFailure
        expr: increase(roster_internal_failures_total[10m]) > 0
        annotations:
          summary: "{{ $labels.instance }} has recovered from an internal error; its log has the details"
