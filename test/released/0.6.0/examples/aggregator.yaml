# The keys that are new in 0.6.0.
listen: { host: 127.0.0.1, port: 8800 }
clusters:
  - name: prod
    endpoints: [{ url: 'https://127.0.0.1:28717', tokenEnv: NORTH_TOKEN }]
  - name: team
    onlyMyGuests: true
    endpoints: [{ url: 'https://127.0.0.1:28716', tokenEnv: NORTH_TOKEN }]
backupServers:
  - { name: pbs, url: 'https://pbs.example.net:8007', tokenEnv: PBS_TOKEN }
locations:
  - { cluster: prod, storage: nas, on: 'guest:110' }
  - { cluster: prod, storage: usb, on: own-disk }
  - { cluster: prod, storage: scratch, on: 'node:px-01' }
  - { server: pbs/main, on: 'storage:local-zfs@px-01' }
  - { cluster: prod, path: /mnt/media, on: other-machine }
store: { sqlite: /var/lib/proxbox/store.db }
