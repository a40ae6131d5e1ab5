import { isJsonObject, type RawRow } from '../../../src/pve/values.ts';

/**
 * Replies by path. `$later` has the replies that replace them after a number of seconds, and `{ $http, $reason }` is an
 * error. A time is `{ $ago }` before the first request, `{ $now }` or `{ $uptime }` on the running clock, or `{ $night }`
 * after 02:00 UTC.
 */
export type Replies = Record<string, unknown>;

type Query = Readonly<Record<string, string | undefined>>;

const daySeconds = 86_400;
const failure = ($http: number, $reason: string) => ({ $http, $reason });
const rowsAt = (replies: Replies, path: string) => (replies[path] ?? []) as RawRow[];

/** Returns a function that answers a GET request to a site. */
export function playSite({ $later = {}, ...replies }: Replies) {
  const steps = Object.entries($later as Record<string, Replies>);
  let startSeconds: number | undefined;
  return (path: string, query: Query, nowMs: number): unknown => {
    const now = Math.floor(nowMs / 1_000);
    startSeconds ??= now;
    while (steps.length > 0 && Number(steps[0]?.[0]) <= now - startSeconds)
      Object.assign(replies, steps.shift()?.[1]);
    const reply =
      replies[path] ??
      deriveReply(replies, path, query) ??
      failure(501, `Method 'GET ${path}' not implemented`);
    return applyQuery(withTimes(reply, startSeconds, now), path, query);
  };
}

function withTimes(value: unknown, start: number, now: number): unknown {
  if (Array.isArray(value)) return value.map((item) => withTimes(item, start, now));
  if (!isJsonObject(value)) return value;
  if ('$ago' in value) return start - Number(value.$ago);
  if ('$now' in value) return now + Number(value.$now);
  if ('$uptime' in value) return now - start + Number(value.$uptime);
  // The last night whose backups have had 30 minutes to finish.
  if ('$night' in value)
    return Math.floor((start - 9_000) / daySeconds) * daySeconds + 7_200 + Number(value.$night);
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, withTimes(part, start, now)]));
}

/** Returns a reply that follows from the others, or that is empty on a quiet cluster. */
function deriveReply(replies: Replies, path: string, query: Query): unknown {
  const resources = rowsAt(replies, '/cluster/resources');
  const [, node, rest = ''] = /^\/nodes\/([^/]+)\/(.*)$/.exec(path) ?? [];
  if (path.endsWith('/ceph/status')) return failure(500, 'binary not installed: /usr/bin/ceph-mon');
  if (node !== undefined) return deriveNodeReply(replies, node, rest);
  if (path === '/nodes') return resources.filter(({ type }) => type === 'node');
  if (path === '/cluster/nextid')
    return resources.some(({ vmid }) => vmid === Number(query.vmid))
      ? failure(400, `Parameter verification failed. vmid: VM ${query.vmid} already exists`)
      : (query.vmid ?? '900');
  if (path === '/cluster/ha/groups')
    return failure(500, 'cannot index groups: ha groups have been migrated to rules');
  if (/^\/cluster\/(options|config\/qdevice)$/.test(path)) return {};
  return /^\/cluster\/(tasks|backup|replication|ha\/rules|ha\/resources|config\/nodes|mapping\/\w+)$/.test(
    path,
  )
    ? []
    : undefined;
}

function deriveNodeReply(replies: Replies, node: string, path: string): unknown {
  const rows = rowsAt(replies, '/cluster/resources').filter((row) => row.node === node);
  const tasks = rowsAt(replies, '/cluster/tasks').filter((task) => task.node === node);
  const own = rows.find(({ type }) => type === 'node');
  if (own?.status === 'offline') return failure(595, 'No route to host');
  if (/^(replication|apt\/update|disks\/\w+|certificates\/info|storage\/[^/]+\/content)$/.test(path))
    return [];
  if (path === 'time') return { time: { $now: 0 }, localtime: { $now: 0 }, timezone: 'UTC' };
  if (path === 'rrddata')
    return [{ time: { $now: -60 }, memtotal: own?.maxmem, memused: own?.mem, arcsize: 0 }];
  if (path === 'network') return [{ iface: 'vmbr0', type: 'bridge', active: 1, autostart: 1 }];
  if (path === 'tasks') return tasks.map((task) => ({ status: 'RUNNING', ...task }));
  if (path === 'qemu' || path === 'lxc') return rows.filter(({ type }) => type === path);
  const storages = rows.filter(({ type }) => type === 'storage').map(toStorageStatus);
  if (path === 'storage') return storages;
  if (path.startsWith('storage/'))
    return storages.find(({ storage }) => path === `storage/${storage}/status`);
  const task = tasks.find(({ upid }) => path.startsWith(`tasks/${upid}/`));
  if (task !== undefined) return taskReply(task, path);
  const guest = rows.find(({ id }) => path.startsWith(`${id}/`));
  return guest && guestReply(guest, replies[`/nodes/${node}/${guest.id}/config`] ?? {}, path);
}

function toStorageStatus({ storage, plugintype, content, shared, status, disk = 0, maxdisk = 0 }: RawRow) {
  const usage = { total: maxdisk, used: disk, avail: Number(maxdisk) - Number(disk) };
  return {
    storage,
    type: plugintype,
    content,
    shared,
    enabled: 1,
    active: Number(status === 'available'),
    ...usage,
  };
}

function taskReply({ endtime, ...task }: RawRow, path: string): unknown {
  if (!path.endsWith('/log'))
    return { ...task, status: endtime ? 'stopped' : 'running', exitstatus: task.status };
  const result = task.status === 'OK' ? 'TASK OK' : `TASK ERROR: ${task.status}`;
  return [{ n: 1, t: endtime ? result : 'no content' }];
}

function guestReply(guest: RawRow, config: object, path: string): unknown {
  if (path.endsWith('/snapshot')) return [{ name: 'current' }];
  if (path.endsWith('/pending')) return Object.entries(config).map(([key, value]) => ({ key, value }));
  if (!path.endsWith('/status/current')) return undefined;
  return {
    ...guest,
    status: guest.status === 'stopped' ? 'stopped' : 'running',
    qmpstatus: guest.type === 'qemu' ? guest.status : undefined,
    ha: { managed: Number('hastate' in guest) },
  };
}

function applyQuery(reply: unknown, path: string, query: Query): unknown {
  if (path === '/access/permissions' && isJsonObject(reply) && '/' in reply) {
    const paths = query.path ? [query.path] : ['/', '/access', '/nodes', '/pool', '/sdn', '/storage', '/vms'];
    return Object.fromEntries(paths.map((each) => [each, reply['/']]));
  }
  if (!Array.isArray(reply)) return reply;
  const {
    type,
    vmid,
    typefilter,
    storage,
    errors,
    since = 0,
    source = 'archive',
    start = 0,
    limit = 50,
  } = query;
  const page = (rows: unknown[]) => rows.slice(Number(start)).slice(0, Number(limit) || undefined);
  if (path === '/cluster/resources' && type)
    return reply.filter((row) => (type === 'vm' ? 'vmid' in row : row.type === type));
  if (path.endsWith('/storage') && storage) return reply.filter((row) => row.storage === storage);
  if (path.endsWith('/content') && vmid) return reply.filter((row) => row.vmid === Number(vmid));
  if (path.endsWith('/log')) return page(reply);
  if (!/^\/nodes\/[^/]+\/tasks$/.test(path)) return reply;
  return page(
    reply.filter(
      (task) =>
        (vmid ?? task.id) === task.id &&
        (typefilter ?? task.type) === task.type &&
        task.starttime >= Number(since) &&
        source !== (task.endtime ? 'active' : 'archive') &&
        !(errors === '1' && task.status === 'OK'),
    ),
  );
}
