import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isJsonObject, type RawRow } from '../../../src/pve/values.ts';
import { referenceData } from '../referenceData.ts';

/** A reply of a real cluster in the reference data. */
export interface RealReply {
  readonly file: string;
  readonly path: string;
  readonly data: unknown;
}

/** The paths of the files that hold only a body, by a part of their names. */
const pathsByName = Object.entries({
  'task-log': '/nodes/pve1/tasks/UPID/log',
  'replication-log': '/nodes/pve1/tasks/UPID/log',
  'replication-jobs': '/cluster/replication',
  'replication-': '/nodes/pve1/replication',
  'cluster-status': '/cluster/status',
  'cluster-resources': '/cluster/resources',
  qdevice: '/cluster/config/qdevice',
  permissions: '/access/permissions',
  'get-fsinfo': '/nodes/pve1/qemu/100/agent/get-fsinfo',
  'get-interfaces': '/nodes/pve1/qemu/100/agent/network-get-interfaces',
  'target-content': '/nodes/pve1/storage/local/content',
});

/** Reads the successful GET replies of real Proxmox and Ceph clusters. */
export function readRealReplies(): RealReply[] {
  const folders = ['pve-ha/real-api', 'pve-ha/captures', 'findings/*/real-cluster/recordings', 'ceph'];
  const files = globSync(
    folders.map((folder) => `${folder}/*.json`),
    { cwd: fileURLToPath(referenceData('')) },
  );
  return files.sort().flatMap((file) =>
    [JSON.parse(readFileSync(referenceData(file), 'utf8'))]
      .flat()
      .filter(isJsonObject)
      .flatMap((entry) => repliesOf(file, entry))
      .flatMap(([path, data]) => (data == null ? [] : { file, path, data })),
  );
}

function repliesOf(file: string, entry: RawRow): [path: string, data: unknown][] {
  if (isJsonObject(entry.changed)) return Object.entries(entry.changed);
  if (isJsonObject(entry.status) && 'health detail' in entry)
    return [
      [
        '/cluster/ceph/status',
        { ...entry.status, health: entry['health detail'], monmap: entry['mon dump'] },
      ],
    ];
  if (entry.method === 'GET' && isJsonObject(entry.answer))
    return [[String(entry.path).replace('/api2/json', ''), entry.answer.data]];
  const path = pathsByName.find(([name]) => file.includes(name))?.[1];
  return path === undefined ? [] : [[path, entry.data]];
}
