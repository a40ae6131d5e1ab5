import type { StorageSite } from '../../contract/model/storage/backupCopy.ts';
import type { ServerEvidence, Site, Space } from './siteEvidence.ts';

/** A machine that serves storages or datastores. */
export interface StorageHost {
  /** The name of the backup server, or else the first address. */
  readonly name: string;
  /** The addresses at which the cluster reaches it. */
  readonly addresses: readonly string[];
  readonly storages: readonly StorageSite[];
  readonly server: ServerEvidence | undefined;
}

/** Groups the remote storages and the backup servers by machine. One machine can have several addresses. */
export function findStorageHosts({ storages, servers }: Site): StorageHost[] {
  const groups = servers.map((server): { server?: ServerEvidence; storages: StorageSite[] } => ({
    server,
    storages: storages.filter((storage) => storage.server === server.name),
  }));
  for (const storage of storages) {
    if (storage.hardware !== 'remote' || servers.some(({ name }) => name === storage.server)) continue;
    const group = groups.find(
      ({ server, storages: others }) =>
        others.some((other) => isSameMachine(storage, other)) ||
        // An off-site server can have the same private address as a local machine, so only its URL counts.
        [server?.address, ...(others.length > 0 ? (server?.addresses ?? []) : [])].includes(
          addressOf(storage),
        ),
    );
    if (group === undefined) groups.push({ storages: [storage] });
    else group.storages.push(storage);
  }
  return groups.map(({ server, storages: own }) => {
    const addresses = [...new Set(own.map(addressOf))];
    return { name: server?.name ?? addresses[0] ?? '', addresses, storages: own, server };
  });
}

function isSameMachine(a: StorageSite, b: StorageSite): boolean {
  const haveSameCertificate =
    a.fingerprint !== null && a.fingerprint.toLowerCase() === b.fingerprint?.toLowerCase();
  return haveSameCertificate || addressOf(a) === addressOf(b);
}

/** Returns the host of a storage without a port. Of several Ceph monitors, it is the first. */
export function addressOf({ address }: Pick<StorageSite, 'address'>): string {
  const [first = ''] = (address ?? '')
    .trim()
    .toLowerCase()
    .split(/[\s,;]+/);
  return /^\[(.+)\]/.exec(first)?.[1] ?? /^([^:]+):\d+$/.exec(first)?.[1] ?? first;
}

/** Returns the size of a shared storage, or `null` if no node reported one. */
export function sharedSpaceOf({ evidence }: Site, storage: string): Space | null {
  return evidence.nodes.flatMap((node) => node.storages[storage] ?? [])[0] ?? null;
}
