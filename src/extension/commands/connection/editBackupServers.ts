import { randomBytes } from 'node:crypto';
import { suggestBackupServers } from '../../../contract/config/backupServerSetup.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { backupServerSetupMessages as messages } from '../../../ui/flows/backupServers/backupServerSetupMessages.ts';
import { setUpBackupServers } from '../../../ui/flows/backupServers/setUpBackupServers.ts';
import type { Host } from '../../../ui/host/host.ts';
import { UserFacingError } from '../../../ui/host/userFacingError.ts';
import { savedBackupServers, testBackupServer } from '../../connections/openConnection.ts';
import { confirmCertificate } from '../../connections/trustCertificate.ts';
import type { Services } from '../../services.ts';
import { backupServersSecretId } from '../../storage/connectionSecrets.ts';
import { pickConnection } from './pickConnection.ts';

/** Runs Add Backup Server for a direct connection. Its servers are kept in SecretStorage with their tokens. */
export async function editBackupServers(
  { registry, secrets, credentials, openOptions }: Services,
  host: Host,
  argument: unknown,
): Promise<void> {
  const picked = await pickConnection(
    registry,
    argument,
    messages.selectConnection(),
    ({ kind, enabled }) => enabled && kind !== 'demo',
  );
  const active = picked && registry.active.get(picked.id);
  if (active === undefined) return;
  const { setting, intent } = active;
  if (setting.kind !== 'proxmox') throw new UserFacingError(messages.addOnServer({ name: setting.name }));
  secrets.assertWritable();
  const options = { ...openOptions, secrets: credentials };
  // Without suggestions, the address can still be typed.
  const backups = await host
    .progress(messages.findingServers(), () => intent.call(routes.fleetBackups, { query: {} }))
    .catch(() => null);
  const unmonitored = (backups?.clusters ?? []).flatMap(({ cluster, storages = [] }) =>
    storages.filter(({ server }) => server === null).map((storage) => ({ ...storage, cluster })),
  );
  await setUpBackupServers(host, {
    servers: await savedBackupServers(setting, options),
    suggestions: suggestBackupServers(unmonitored),
    tokenName: `editor-${randomBytes(2).toString('hex')}`,
    test(server) {
      secrets.registerForRedaction({ kind: 'backupServers', servers: [server] });
      return testBackupServer(server, options);
    },
    confirmCertificate: (certificate, url) => confirmCertificate(certificate, url, null),
    save: (servers) => secrets.store(backupServersSecretId(setting.id), { kind: 'backupServers', servers }),
  });
}
