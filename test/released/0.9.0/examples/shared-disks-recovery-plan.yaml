# The fields that are new in 0.9.0.
source: prod
source_node: px-03
target: prod
use_shared_disks: true
guests:
  - { vmid: 1003, use_shared_disks: true }
  - { vmid: 1050, use_shared_disks: false }
