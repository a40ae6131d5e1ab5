import { defineMessages } from '../../../base/messageCatalog.ts';

/** Warnings about changes that can cut a guest off, expose it or keep it from booting. */
export const riskMessages = defineMessages('changeRisk', {
  protectionOff: 'Protection will be turned off, so the guest and its disks can be deleted.',
  platform: '{name} will change from {before} to {after}. Check that the installed system can run with that.',
  hostDevice:
    '{name} will change from {before} to {after}. The VM can then use only the devices that it lists, and starts only on a node that has their mappings.',
  consoleShell: 'The console will open a root shell without asking for a password.',
  cpuUpgrade: 'The VM will not start on a node whose CPU does not support {after}.',
  memory:
    'The memory will be reduced from {before} MiB to {after} MiB, which may be too little for the system to start.',
  bootDevice: 'The boot order will change to {after}, so the VM may boot another system, or none.',
  bootImage: 'The VM can boot from {key}, whose image will change. It may boot another system, or none.',
  autostart:
    'onboot will be turned off, so the guest will not start when its node boots, unless HA manages it.',
  haStops: 'With the HA state {state}, the guest will be shut down and stay off.',
  haStarts: 'HA will start the guest. Check that it was not stopped on purpose.',
  haReleases:
    'With the HA state {state} and without onboot, the guest will stay off after its node reboots. Set onboot to true.',
  templateVlanRemoved:
    "{key} will not keep the template's VLAN tag {tag}, so the guest will be on the untagged network of {bridge}.",
  screen: 'The display will be {after}, so the VM will have no graphical console.',
  hostGpu:
    'With the display {after}, the VM will not start on a node without a GPU and its OpenGL libraries.',
  agent:
    'The guest agent will be turned off, so Proxmox can no longer use it to reach the VM, shut it down or prepare it for a backup.',
  nestingOn: "Nesting will expose parts of the node's /proc and /sys to the container.",
  dns: '{name} will change from {before} to {after}, so the guest may no longer resolve names.',
  login: '{name} will change, which can lock users out of the guest or give others access to it.',
  network:
    '{name} will change from {before} to {after}, which can cut the guest off or expose it to another network.',
  mtu: '{name} will change from {before} to {after}. Connections can stall if the network has another MTU.',
  nicIdentity:
    '{name} will change from {before} to {after}. The system may treat it as a new interface, and lose its address.',
  nicAdded:
    '{key} will connect the guest to {bridge}, which exposes it to that network and can change its routes.',
  firewallOff: 'The firewall of {key} will be turned off, so its rules will no longer protect the guest.',
  firewallOn:
    "The firewall of {key} will be turned on. Check that the guest's rules allow the connections that it needs.",
  linkDown: '{key} will be disconnected (link_down), so the guest will lose its connections on that device.',
  linkUp:
    '{key} is disconnected (link_down), and will be reconnected. Check that the guest was not isolated on purpose.',
  readOnly: '{key} will be read-only, so the system or the services that write to it may not start.',
  writable: '{key} is read-only, and will become writable. The guest can then change or delete its data.',
  diskIdentity:
    '{name} will change from {before} to {after}. A system that finds the disk by its ID may not mount it, or may not boot.',
  mountPath: '{key} will be mounted at {after} instead of {before}, so services may not find their data.',
  mountHidesFiles:
    '{key} will hide any files that the container has in {path}, so the system or its services may not start.',
  filePermissions:
    '{name} will change from {before} to {after}, which can keep programs from running or give them more access.',
  quota:
    'With quotas on {key}, the container may not start. They need a privileged container and a disk image.',
  shared: '{name} will change from {before} to {after}, so the guest may not start on another node.',
  nativeIo:
    '{key} will combine aio=native with the host cache, so the VM may not start. Set cache to none, or choose another aio.',
  unsafeIo:
    '{name} will be {after}, so a crash or a storage error can damage the file system and keep the guest from booting.',
  secureBoot: '{key} will turn on Secure Boot, so a system without a signed boot loader will not boot.',
  cloudInitAdded:
    'With the cloud-init drive {key}, the VM may replace its network settings, users and SSH host keys at its next start.',
  unknownOption:
    '{name} will be removed, and the plan cannot predict the effect. To keep it, add it to "unmanaged".',
});
