# Example alert rules for the aggregator's metrics. They expect the scrape job to be named "proxbox".
# A value that the aggregator does not know has no series, so keep the first two rules in any case.
groups:
  - name: proxbox
    rules:
      - alert: ProxboxAggregatorDown
        expr: up{job="proxbox"} == 0 or absent(up{job="proxbox"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The aggregator cannot be scraped, so no Proxmox cluster is monitored.
      - alert: ProxboxClusterUnreachable
        expr: proxbox_cluster_up == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The state of {{ $labels.cluster }} is unknown.
      - alert: ProxboxQuorumLost
        expr: proxbox_cluster_quorate == 0 or proxbox_cluster_split == 1
        labels: { severity: critical }
        annotations:
          summary: Nodes of {{ $labels.cluster }} have lost quorum.
      - alert: ProxboxGuestsDown
        expr: proxbox_guests_down > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: "Guests that should be running in {{ $labels.cluster }} are down: {{ $value }}."
      - alert: ProxboxCriticalAlarms
        expr: proxbox_alarms_unacknowledged{severity="critical"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Critical alarms in {{ $labels.cluster }} are not acknowledged: {{ $value }}."
      - alert: ProxboxNodesDown
        expr: proxbox_nodes_down > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Nodes of {{ $labels.cluster }} are offline: {{ $value }}."
      - alert: ProxboxNodeFailureNotTolerated
        expr: proxbox_cluster_tolerates_node_failure == 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The next node failure in {{ $labels.cluster }} would cause an outage.
      - alert: ProxboxStoreDown
        expr: proxbox_store_up == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The aggregator cannot write to its store.
      - alert: ProxboxAggregatorAlarms
        expr: proxbox_aggregator_alarms{severity!="info"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The aggregator has a problem of its own, such as a failing notification channel.
