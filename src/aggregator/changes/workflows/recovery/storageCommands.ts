import { shellWord } from '../../../../base/shellLine.ts';
import { compareNatural, joinSentences } from '../../../../base/text.ts';
import type { RootStep } from '../../../../contract/operate/recovery.ts';
import type { StorageConfig } from '../../../collect/storage/storageSites.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';

/** Builds the commands that give a reinstalled host its storages again. None of them formats or removes anything. */

/** The installer creates these anew. */
export const installerStorages = ['local', 'local-lvm', 'local-zfs', 'local-btrfs'];

type Options = Readonly<Record<string, string | number | null | undefined>>;

/** Returns one block for these storages, with what to know first. Its text is empty if there is nothing to add. */
export function storageCommands(all: readonly StorageConfig[]): RootStep {
  const storages = all
    .filter(({ name, options }) => !installerStorages.includes(name) && !options?.disable)
    .sort((a, b) => compareNatural(a.name, b.name));
  const known = storages.filter((storage) => locationOf(storage) !== null);
  const ofType = (...types: string[]) => known.filter(({ type }) => types.includes(type ?? ''));
  const about = (message: typeof messages.addStorages, rows: readonly StorageConfig[]): string | null =>
    rows.length === 0 ? null : message({ storages: rows.map(({ name }) => name).join(', ') });
  const pools = new Set(ofType('zfspool').map(({ pool }) => shellWord(pool ?? '')));
  const commands = [
    ...[...pools].map((pool) => `zpool list ${pool} >/dev/null 2>&1 || zpool import ${pool}`),
    ...known.map(addCommand),
  ];
  return {
    text: joinSentences(
      about(messages.addStorages, known),
      about(messages.mountFirst, ofType('dir', 'btrfs')),
      pools.size > 0 ? messages.forceImport() : null,
      about(messages.asksForPassword, known.filter(needsPassword)),
      known.some(({ key }) => key !== null) ? messages.attachKey() : null,
      about(
        messages.addManually,
        storages.filter((storage) => !known.includes(storage)),
      ),
    ),
    // The shell reads a group to its end, so a prompt cannot take the next pasted line as the password.
    commands: known.some(needsPassword) ? ['{', ...commands, '}'] : commands,
  };
}

function needsPassword({ type, username }: StorageConfig): boolean {
  return type === 'pbs' || (type === 'cifs' && username !== null);
}

/** The retention is left out, so that no backup is removed before the guests have been checked. */
function addCommand(storage: StorageConfig): string {
  const { name, type, options, holdsBackups, holdsDisks, nodes } = storage;
  const all: Options = {
    ...locationOf(storage),
    content:
      options?.content ?? [holdsBackups && 'backup', holdsDisks && 'images,rootdir'].filter(Boolean).join(),
    // Proxmox lists backups only in the configured directory.
    'content-dirs': options?.['content-dirs'],
    // Proxmox limits a single host's own disks to its name, which the new installation may not have.
    nodes: nodes !== null && nodes.length > 1 ? nodes.join() : null,
    'snapshot-as-volume-chain': options?.['snapshot-as-volume-chain'],
  };
  const words = Object.entries(all).flatMap(([option, value]) => (value ? [`--${option}`, value] : []));
  // Without a value, pvesm prompts for the password.
  const password = needsPassword(storage) ? ['--password'] : [];
  return ['pvesm', 'add', type ?? '', name, ...words, ...password].map(shellWord).join(' ');
}

/** Returns `null` if what was saved is not enough for a safe command. */
function locationOf(storage: StorageConfig): Options | null {
  const { address: server, path, pool, username, options = {} } = storage;
  const shared = Number(storage.isShared);
  // Bind mounts can depend on where a share is mounted.
  const mount = { server, path: path === `/mnt/pve/${storage.name}` ? null : path };
  switch (storage.type) {
    case 'dir':
    case 'btrfs':
      // An empty directory on the system disk would hide that the real one is not mounted.
      return { path, shared, is_mountpoint: options.is_mountpoint, 'create-base-path': '0' };
    case 'nfs':
      // Without `vers=4`, Proxmox probes with `showmount`, which a server with only NFSv4 does not answer.
      return { ...mount, export: storage.exportPath, options: options.options };
    case 'cifs':
      return {
        ...mount,
        share: storage.share,
        subdir: storage.subdirectory,
        username,
        domain: options.domain,
        smbversion: options.smbversion,
      };
    case 'pbs': {
      const { port, datastore, namespace, fingerprint, key } = storage;
      return {
        server,
        port,
        datastore,
        namespace,
        fingerprint,
        username,
        'encryption-key': key && 'KEY_FILE',
      };
    }
    case 'zfspool':
      return options.pool ? { pool: options.pool, sparse: options.sparse } : null;
    case 'lvmthin':
      return options.thinpool ? { vgname: pool, thinpool: options.thinpool } : null;
    case 'lvm':
      // With a base volume, Proxmox would create a volume group on it.
      return storage.base === null ? { vgname: pool, shared } : null;
    default:
      return null;
  }
}
