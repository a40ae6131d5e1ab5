import { defineFindings, informs, weakens } from '../../../../contract/operate/findingCatalog.ts';

/** Plan findings about the devices, addresses and other settings in a payload. */
export const guestSettingMessages = defineFindings('guestSetting', {
  notNetworkDevice: '{key} is not a network interface. Use a name such as net0.',
  notVmDisk: '{key} is not a VM disk. Use a name such as scsi0.',
  notContainerVolume: '{key} is not a container volume. Use a name such as mp0.',
  duplicate: '{key} is specified twice. Remove one of them.',
  optionIgnored: '{key}: {option} has no effect in combination with the other options. Remove it.',
  unknownModel: '{key}: {model} is not a network interface model. Use one of {models}.',
  notAnOption: '{key}: {text} is not a valid option. Use the form name=value.',
  unknownOption: '{key}: the option {option} is not supported.',
  rawImport: '{key}: the option import-from is not supported. Use the fields storage and import_from.',
  fixedOption:
    '{field} is {live}, and Proxmox sets it only when it creates a guest. Correct the entry, or create another guest.',
  emptyOption: '{key}: {option} is empty. Enter a value or remove the option.',
  invalidOption: '{key}: {text} is invalid. {option} must be {expected}.',
  duplicateOption: '{key}: {option} is specified twice. Remove one of them.',
  duplicateCloudInitDrive:
    '{first} and {second} are both cloud-init drives, but a guest can have only one. Remove one of them.',
  duplicateInterfaceName: '{key} and {other} are both named {name} in the container. Rename one of them.',

  sizeOptionNotAllowed: '{disk}: the option size={size} is not allowed. Use size_gib to resize a disk.',
  formatNotChangeable:
    '{disk} uses the {format} format, which can only be changed by moving the disk. Move it in Proxmox, or remove the format option.',
  moveUnsupported:
    '{disk} is on {storage}, and plans cannot move disks. Move it to {target} in Proxmox, then create a new plan.',
  replaceUnsupported:
    '{disk}: a plan cannot replace {volume} with {target}. Change it in Proxmox, then create a new plan.',
  noStorage: 'no storage',
  noVolume: 'no volume',
  cloudInitDrive: 'a cloud-init drive',
  emptyDrive: 'an empty drive',
  sizeUnknown: 'Proxmox did not report the size of {disk}, so it cannot be compared with the requested size.',
  sizeNotConfigurable: 'The size of {disk} is set by Proxmox. Do not specify a size.',
  vmdkNotResizable:
    '{disk} uses the vmdk format, which Proxmox cannot resize. Convert it to another format in Proxmox first.',
  cannotShrink:
    '{disk} is {size} GiB, and Proxmox cannot shrink disks. Enter at least {size}, or omit the size.',

  nameShortened:
    'NetBox has only a shortened copy of the name {name}, so an edit would cut it off. Rename the guest in Proxmox.',
  notesShortened:
    'NetBox has only an incomplete copy of the first line of the notes, so this edit would lose text. Edit the notes in Proxmox, or write a new description.',
  firstLineKept: informs(
    'Notes',
    'The old first line stays',
    'NetBox had only an incomplete copy of the first line of the notes. That line is kept below the new description.',
  ),
  nameKept: informs(
    'Name',
    'Stays {name}',
    '{guest} will keep the name {name} because its NetBox name "{netBoxName}" is not valid in Proxmox.',
  ),
  cpusNotDivisible:
    '{cpus} vCPUs cannot be divided evenly among the {sockets} sockets of {guest}. Choose a multiple of {sockets}.',
  hiddenPassword: 'set (hidden)',
  hiddenUserData: 'user data (hidden)',

  dnsServerIsHostName: weakens(
    'DNS server',
    '{server} is not an IP address',
    '{server} is a host name, which the guest cannot resolve without a DNS server. Use its IP address.',
  ),
  invalidDnsServer: '{server} is not a valid DNS server address. Use an IP address such as 10.0.0.53.',
  incompletePublicKey: 'Public key {position} is incomplete. Copy the whole line from its .pub file.',
  invalidIpConfigPart: '{text} is not a valid IP setting. It must start with ip=, gw=, ip6= or gw6=.',
  prefixMissing: '{address} needs a prefix length, as in {example}.',
  invalidAddress: '{address} is not a valid address in CIDR notation, such as {example}.',
  invalidGateway: '{address} is not a valid gateway address. Enter it without a prefix length.',
  gatewayWithoutAddress: 'Gateway {gateway} requires a static address in {option}.',
  gatewayWithDynamicAddress: 'Gateway {gateway} requires a static address in {option}, not {address}.',
  forbiddenCall: 'The aggregator blocked an unsupported call to Proxmox: {call}',
  cdDrive: 'a CD/DVD drive',
  hardDisk: 'a hard disk',
});
