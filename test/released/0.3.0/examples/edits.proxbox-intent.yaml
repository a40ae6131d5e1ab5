# The fields that are new in 0.3.0.
version: 1
cluster: lab
guests:
  - op: update
    kind: qemu
    vmid: 103
    expect: { memory_mib: 4096, disks: { scsi0: 64 } }
    memory_mib: 8192
    allow_pending: true
    add_tags: [large]
    remove_tags: [small]
