import { shellWord } from '../../base/shellLine.ts';
import type { StorageSite } from '../../contract/model/storage/backupCopy.ts';

/** Starts the name of a storage that is attached only to restore from it. */
export const attachedPrefix = 'old-';

const user = 'recovery@pbs';
const token = `${user}!restore`;

/** Returns the command that adds a storage to another cluster without letting it prune, or `null` if there is none. */
export function attachCommand(storage: StorageSite): string | null {
  const {
    name,
    type,
    address,
    port,
    datastore,
    namespace,
    fingerprint,
    exportPath,
    share,
    subdirectory,
    key,
  } = storage;
  const optionsByType: Readonly<Record<string, Readonly<Record<string, string | number | null>>>> = {
    pbs: {
      port,
      datastore,
      namespace,
      fingerprint: address === null ? 'FINGERPRINT' : fingerprint,
      'encryption-key': key && 'KEY_FILE',
      username: token,
    },
    nfs: { export: exportPath },
    cifs: { share, subdir: subdirectory, username: 'USER' },
  };
  const own = optionsByType[type ?? ''];
  if (own === undefined) return null;
  const options = Object.entries({
    server: address ?? 'NEW_SERVER',
    ...own,
    content: 'backup',
    'prune-backups': 'keep-all=1',
  });
  const words = options.flatMap(([option, value]) => (value ? [`--${option}`, String(value)] : []));
  // Without a value, pvesm prompts for the password.
  const password = type === 'nfs' ? [] : ['--password'];
  return ['pvesm', 'add', type ?? '', `${attachedPrefix}${name.replaceAll(':', '-')}`, ...words, ...password]
    .map(shellWord)
    .join(' ');
}

/** Returns the commands that create the read-only token for {@link attachCommand} on a backup server. */
export function readAccessCommands({ datastore, namespace }: StorageSite, hasToken: boolean): string[] {
  const path = ['/datastore', datastore, namespace].filter(Boolean).join('/');
  return [
    ...(hasToken
      ? []
      : [
          ['user', 'create', user],
          ['user', 'generate-token', ...token.split('!')],
        ]),
    ...[user, token].map((id) => ['acl', 'update', path, 'DatastoreReader', '--auth-id', id]),
  ].map((words) => ['proxmox-backup-manager', ...words].map(shellWord).join(' '));
}
