# The keys that are new in 0.3.0.
secretsFile: secrets.env
clusters:
  - name: north
    endpoints:
      - url: https://n1.example.net:8006
        tokenEnv: NORTH_TOKEN
    intentionallyOff: { nodes: [spare], storages: [offsite] }
    thresholds: { storage: { warning: 70, critical: 85 }, backupAgeHours: null }
thresholds:
  cpu: { warning: 85 }
  memory: { warning: 92, critical: 98 }
  backupAgeHours: 50
apiKeys:
  - keyEnv: WALL_KEY
    actor: wall
    clusters: [north]
approvals:
  strict: true
  trustedNetBoxActors: []
notifications:
  heartbeat: { url: 'https://watchdog.example.net/north', intervalMs: 120000 }
  channels:
    - { name: team, type: webhook, urlEnv: TEAM_URL, clusters: [north] }
    - { name: pager, type: alertmanager, url: 'https://alerts.example.net', minSeverity: critical }
    - { name: push, type: ntfy, url: 'https://push.example.net/north', tokenEnv: NETBOX_TOKEN }
    - name: inbox
      type: email
      from: aggregator@example.net
      to: [oncall@example.net]
      smtp: { host: smtp.example.net, port: 587, security: starttls, username: north, passwordEnv: SOUTH_PASSWORD }
store:
  sqlite: /var/lib/proxbox/store.db
