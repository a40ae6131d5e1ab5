import { defineFindings, outage, unchecked, weakens } from '../../../../contract/operate/findingCatalog.ts';

/** Warnings about changes that can cut a guest off, expose it or keep it from booting. */
export const riskMessages = defineFindings('changeRisk', {
  protectionOff: weakens(
    'Protection',
    'Off, so the guest can be deleted',
    'Protection will be turned off, so the guest and its disks can be deleted.',
  ),
  platform: outage(
    'Boot',
    'May not boot on the changed hardware',
    '{name} will change from {before} to {after}. Check that the installed system can run with that.',
  ),
  hostDevice: outage(
    'Start',
    'Starts only on a node with its devices',
    '{name} will change from {before} to {after}. The VM can then use only the devices that it lists, and starts only on a node that has their mappings.',
  ),
  consoleShell: weakens(
    'Console',
    'Root shell without a password',
    'The console will open a root shell without asking for a password.',
  ),
  cpuUpgrade: weakens(
    'CPU type',
    'Starts only on nodes with {after}',
    'The VM will not start on a node whose CPU does not support {after}.',
  ),
  memory: outage(
    'Boot',
    'May not boot with so little memory',
    'The memory will be reduced from {before} MiB to {after} MiB, which may be too little for the system to start.',
  ),
  bootDevice: outage(
    'Boot',
    'May boot another system, or none',
    'The boot order will change to {after}, so the VM may boot another system, or none.',
  ),
  bootImage: outage(
    'Boot',
    'May boot the image in {key}, or nothing',
    'The VM can boot from {key}, whose image will change. It may boot another system, or none.',
  ),
  autostart: weakens(
    'Start at boot',
    'Will stay off after a node reboot',
    'onboot will be turned off, so the guest will not start when its node boots, unless HA manages it.',
  ),
  haStops: outage(
    'Downtime',
    'HA will shut the guest down',
    'With the HA state {state}, the guest will be shut down and stay off.',
  ),
  haStarts: weakens(
    'Power',
    'HA will start the stopped guest',
    'HA will start the guest. Check that it was not stopped on purpose.',
  ),
  haReleases: weakens(
    'Start at boot',
    'Will stay off after a node reboot',
    'With the HA state {state} and without onboot, the guest will stay off after its node reboots. Set onboot to true.',
  ),
  templateVlanRemoved: weakens(
    'Network',
    'Leaves VLAN {tag} for the untagged network',
    "{key} will not keep the template's VLAN tag {tag}, so the guest will be on the untagged network of {bridge}.",
  ),
  screen: weakens(
    'Console',
    'No graphical console',
    'The display will be {after}, so the VM will have no graphical console.',
  ),
  hostGpu: outage(
    'Start',
    'Will not start on a node without a GPU',
    'With the display {after}, the VM will not start on a node without a GPU and its OpenGL libraries.',
  ),
  agent: weakens(
    'Guest agent',
    'Off, so backups cannot freeze the disks',
    'The guest agent will be turned off, so Proxmox can no longer use it to reach the VM, shut it down or prepare it for a backup.',
  ),
  nestingOn: weakens(
    'Isolation',
    "Sees parts of the node's /proc and /sys",
    "Nesting will expose parts of the node's /proc and /sys to the container.",
  ),
  dns: weakens(
    'Name resolution',
    'May stop working',
    '{name} will change from {before} to {after}, so the guest may no longer resolve names.',
  ),
  login: weakens(
    'Login',
    'Users may be locked out or let in',
    '{name} will change, which can lock users out of the guest or give others access to it.',
  ),
  network: outage(
    'Network',
    'May be cut off, or join another network',
    '{name} will change from {before} to {after}, which can cut the guest off or expose it to another network.',
  ),
  mtu: outage(
    'Network',
    'Connections may stall with another MTU',
    '{name} will change from {before} to {after}. Connections can stall if the network has another MTU.',
  ),
  nicIdentity: outage(
    'Network',
    'May lose its IP address',
    '{name} will change from {before} to {after}. The system may treat it as a new interface, and lose its address.',
  ),
  nicAdded: weakens(
    'Network',
    'Will be exposed to {bridge}',
    '{key} will connect the guest to {bridge}, which exposes it to that network and can change its routes.',
  ),
  firewallOff: weakens(
    'Firewall',
    'Will be off on {key}',
    'The firewall of {key} will be turned off, so its rules will no longer protect the guest.',
  ),
  firewallOn: outage(
    'Firewall',
    'May block connections on {key}',
    "The firewall of {key} will be turned on. Check that the guest's rules allow the connections that it needs.",
  ),
  linkDown: outage(
    'Network',
    '{key} will be disconnected',
    '{key} will be disconnected (link_down), so the guest will lose its connections on that device.',
  ),
  linkUp: weakens(
    'Network',
    'The isolated {key} will be reconnected',
    '{key} is disconnected (link_down), and will be reconnected. Check that the guest was not isolated on purpose.',
  ),
  readOnly: outage(
    'Disk',
    'Services may fail with {key} read-only',
    '{key} will be read-only, so the system or the services that write to it may not start.',
  ),
  writable: weakens(
    'Disk',
    '{key} will become writable',
    '{key} is read-only, and will become writable. The guest can then change or delete its data.',
  ),
  diskIdentity: outage(
    'Boot',
    'May not find its disk, or not boot',
    '{name} will change from {before} to {after}. A system that finds the disk by its ID may not mount it, or may not boot.',
  ),
  mountPath: outage(
    'Mount point',
    'Services may not find their data in {before}',
    '{key} will be mounted at {after} instead of {before}, so services may not find their data.',
  ),
  mountHidesFiles: outage(
    'Mount point',
    'Will hide the files in {path}',
    '{key} will hide any files that the container has in {path}, so the system or its services may not start.',
  ),
  filePermissions: weakens(
    'File permissions',
    'Programs may gain or lose access',
    '{name} will change from {before} to {after}, which can keep programs from running or give them more access.',
  ),
  quota: outage(
    'Start',
    'May not start with quotas on {key}',
    'With quotas on {key}, the container may not start. They need a privileged container and a disk image.',
  ),
  shared: weakens(
    'Failover',
    'May not start on another node',
    '{name} will change from {before} to {after}, so the guest may not start on another node.',
  ),
  nativeIo: outage(
    'Start',
    'May not start with this cache mode',
    '{key} will combine aio=native with the host cache, so the VM may not start. Set cache to none, or choose another aio.',
  ),
  unsafeIo: weakens(
    'Disk safety',
    'A crash can damage the file system',
    '{name} will be {after}, so a crash or a storage error can damage the file system and keep the guest from booting.',
  ),
  secureBoot: outage(
    'Boot',
    'An unsigned system will not boot',
    '{key} will turn on Secure Boot, so a system without a signed boot loader will not boot.',
  ),
  cloudInitAdded: outage(
    'Cloud-init',
    'May replace the network, users and SSH host keys',
    'With the cloud-init drive {key}, the VM may replace its network settings, users and SSH host keys at its next start.',
  ),
  unknownOption: unchecked(
    'Removed option',
    'Effect not checked',
    '{name} will be removed, and the plan cannot predict the effect. To keep it, add it to "unmanaged".',
  ),
});
