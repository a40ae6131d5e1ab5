# From an empty host to two running clones and a container. The storage "local" needs the content type Import.
# The apply asks for the password LAB_LOGIN, or reads it from PROXBOX_GUEST_SECRET_LAB_LOGIN.
version: 1
cluster: lab
pools: [{ name: starter }]
downloads:
  - node: pve1
    file: local:import/debian-13.qcow2
    url: https://cloud.debian.org/images/cloud/trixie/latest/debian-13-genericcloud-amd64.qcow2
    # checksum: copy it from SHA512SUMS next to the image
  - { node: pve1, file: local:vztmpl/rockylinux-9-default_20240912_amd64.tar.xz } # from "pveam available"
x-guest: &guest { op: ensure, node: pve1, pool: starter, min_vmid: 800 }
x-clone: &clone
  <<: *guest
  kind: qemu
  template: debian-13-base
  disks: [{ key: scsi0, size_gib: 8 }]
  cloud_init: { user: ops, network: { ip: dhcp } }
  password_secret: LAB_LOGIN
  start: true
guests:
  - <<: *guest
    kind: qemu
    name: debian-13-base
    make_template: true
    os_type: l26
    cpu_type: x86-64-v2-AES
    memory_mib: 1024
    serial_socket: true
    disks:
      - { key: scsi0, storage: local-zfs, import_from: local:import/debian-13.qcow2 }
      - { key: scsi1, value: local-zfs:cloudinit }
    nics: [{ key: net0, bridge: vmbr0 }]
    boot_order: [scsi0]
  - { <<: *clone, name: starter-1 }
  - { <<: *clone, name: starter-2 }
  - <<: *guest
    kind: lxc
    name: starter-tools
    ostemplate: local:vztmpl/rockylinux-9-default_20240912_amd64.tar.xz
    storage: local-zfs
    disk_gb: 4
    nesting: true
    nics: [{ key: net0, bridge: vmbr0, ip: dhcp }]
    password_secret: LAB_LOGIN
    protection: true
    start: true
