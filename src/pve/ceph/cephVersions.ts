import { isJsonObject, readNonEmptyText } from '../values.ts';

/** Compares the running Ceph daemons with the installed packages, from `GET /cluster/ceph/metadata`. */

/** A daemon that runs another build than the one that is installed on its node. */
export interface OutdatedCephDaemon {
  readonly node: string;
  /** Such as `osd.2` or `mon.pve1`. */
  readonly name: string;
  readonly running: string;
  readonly installed: string;
}

/** Returns the daemons that need a restart, or `null` if the response has no installed versions. */
export function parseOutdatedDaemons(data: unknown): OutdatedCephDaemon[] | null {
  if (!isJsonObject(data) || !isJsonObject(data.node)) return null;
  const nodes = Object.entries(data.node);
  return ['mon', 'mgr', 'mds', 'osd'].flatMap((type) => {
    // OSDs come as a list, and the other daemons by name.
    const daemons = data[type];
    const rows: unknown[] = typeof daemons === 'object' && daemons !== null ? Object.values(daemons) : [];
    return rows.filter(isJsonObject).flatMap((row) => {
      const host = readNonEmptyText(row.hostname)?.split('.')[0]?.toLowerCase();
      const [node, build] = nodes.find(([name]) => name.toLowerCase() === host) ?? [];
      const [, running, commit] =
        /version v?(\d+(?:\.\d+)+)\S*(?: \((\w+)\))?/.exec(String(row.ceph_version)) ?? [];
      if (node === undefined || running === undefined || !isJsonObject(build) || !isJsonObject(build.version))
        return [];
      const installed = /\d+(?:\.\d+)+/.exec(String(build.version.str))?.[0] ?? running;
      const isSameCommit = commit === undefined || commit === (readNonEmptyText(build.buildcommit) ?? commit);
      return installed === running && isSameCommit
        ? []
        : { node, name: `${type}.${row.name ?? row.id}`, running, installed };
    });
  });
}
