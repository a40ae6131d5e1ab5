# The keys that `init` wrote in 0.9.0, and its other options for safety.
clusters:
  - name: prod
    endpoints: [{ url: 'https://127.0.0.1:28717', tokenEnv: NORTH_TOKEN }]
enforceNodeSafety: true
guards: { strict: false }
approvals: { strict: false }
history: { runRetentionDays: 365, saveGuestsAlways: true }
store: { sqlite: /var/lib/proxbox/store.db }
