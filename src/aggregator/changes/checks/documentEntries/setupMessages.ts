import { defineFindings, informs, later, weakens } from '../../../../contract/operate/findingCatalog.ts';

/** Texts about names, passwords, downloads, pools and templates in documents. */
export const setupMessages = defineFindings('documentSetup', {
  nameAmbiguous: 'Several guests are named {name}: {vmids}. Add "vmid" to the entry.',
  nameOfTemplate: '{name} is the name of template {vmid}. Choose another name, or add "vmid" to the entry.',
  nameContradicted:
    '{guest} is named {name}, but does not fit the "{field}" of the entry. Choose another name, or add "vmid" if you mean that guest.',
  foundByName: informs('Match', 'Found by its name', '{guest} was found by its name.'),
  foundElsewhere: weakens(
    'Match',
    'May be an unrelated guest with this name',
    '{guest} has this name, but another node or pool than the entry, so it may be unrelated. Choose another name, or add "vmid" if you mean that guest.',
  ),
  compressedImage:
    'This URL is a compressed file, and Proxmox unpacks only ISO images in the formats gz, lzo, zst and bz2. Use the URL of an uncompressed image, or unpack it on {node} to the path that "pvesm path {file}" prints.',
  nameRepeated: 'Another entry also has the name {name}. Rename one, or give both a "vmid".',
  nameMissing:
    'No guest of this kind is named {name}. Check the name, or use the operation ensure to create it.',
  nameUnknown:
    'Cannot check whether {name} exists, because {guest} cannot be read or is still being created. Try again later, or add "vmid" to the entry.',
  guestsHidden:
    'Cannot check whether {name} exists, because the API token lacks VM.Audit on /vms. Add "vmid" or "pool" to the entry.',
  nameClaimed:
    '{name} was not created, because another guest with this name exists or was being created within the last 4 minutes. Plan the document again.',
  vmidChosen: informs('VMID', '{vmid}', 'No guest is named {name}, so it will get the free VMID {vmid}.'),
  valueMissing:
    'The request has no value for {name}, which a new guest needs as its password. Nothing was changed. Send it as secret_value.',
  loginSet: 'The password was set.',
  converted: 'The guest is now a template.',
  loginNotSet: later(
    'Password',
    'Not set by this change',
    'The password of the VM is not known to be set, and an apply sets it only at creation. Run "qm set {vmid} --cipassword" on its node.',
  ),
  notConverted: later(
    'Template',
    'Not converted by this change',
    'The guest is not known to be a template, and an apply converts only a guest that it creates. Run "{program} template {vmid}" on its node.',
  ),
  templateCannotRun: 'A template cannot run. Remove "start" and "ha" from the entry.',
  templateRelocated:
    'This clone would have to be migrated, so it cannot become a template. Create it on the node of its own template.',
  noLogin: weakens(
    'Login',
    'No password or SSH key',
    'The guest gets neither a password nor an SSH key, so you may be unable to sign in. Add "password_secret" or "cloud_init.ssh_keys".',
  ),
  defaultCpu: weakens(
    'CPU type',
    'RHEL 9 does not boot on the default',
    'Without "cpu_type", the VM gets kvm64, on which RHEL 9 and related systems do not boot. Set it, for example to x86-64-v2-AES.',
  ),
  defaultNesting: weakens(
    'Nesting',
    'Off, so systemd services can fail',
    'Without "nesting", the services of a recent systemd can fail, as in Debian 13. Set it to true, or to false if the system does not need it.',
  ),
  defaultTpm: weakens(
    'TPM',
    'Version 1.2, but Windows 11 needs 2.0',
    'Without "version", the TPM has version 1.2, but Windows 11 needs 2.0. Set it to v2.0.',
  ),
  emptyTemplate: weakens(
    'Template',
    'Will have no operating system',
    'The disks of this template will be empty, so its clones will have no operating system. Import a disk image, or clone an existing template.',
  ),
  driveRemoved: "Removed the copy of the template's cloud-init drive.",
  driveNotMoved:
    'The clone may still have its cloud-init drive where its template has it. If so, remove that drive in Proxmox. Then apply the entry with "op: ensure".',
  driveProtected:
    'The template {guest} has its cloud-init drive on {key}. The clone inherits its protection, so the drive cannot be moved. Omit the drive, or turn off the protection of the template.',
  poolLabel: 'pool {name}',
  fileLabel: 'file {file}',
  parentMissing: 'The pool {parent} does not exist. List it before this pool.',
  poolsUnreadable:
    'Cannot check whether the pool exists. Check the connection, and that the API token has Pool.Audit on it.',
  notInCatalog:
    'The catalog of {node} has no template {filename}. Run "pveam update" and "pveam available" there to list the current names.',
  noChecksum: weakens(
    'Checksum',
    'The download will not be verified',
    'The download will not be verified. Add the "checksum" that its publisher lists.',
  ),
});
