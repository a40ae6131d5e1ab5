import { allowedValues, flag, integer, type Rules, required, text } from '../parameters.ts';

/** Validation rules for the query parameters of the simulator's GET routes. */

const none: Rules = {};
const rrdRules: Rules = {
  timeframe: { ...allowedValues('hour', 'day', 'week', 'month', 'year'), required: true },
  cf: allowedValues('AVERAGE', 'MAX'),
};

/** The query parameters of each path, from the API schema. Unlisted paths take none. */
const byTemplate: Readonly<Record<string, Rules>> = {
  '/access/permissions': { path: text(), userid: text() },
  '/access/users': { enabled: flag, full: flag },
  '/cluster/config/join': { node: text() },
  '/cluster/ha/resources': { type: allowedValues('ct', 'vm') },
  '/cluster/ha/rules': { resource: text(), type: allowedValues('node-affinity', 'resource-affinity') },
  '/cluster/jobs/schedule-analyze': {
    schedule: required(text({ maxLength: 128 })),
    starttime: integer(),
    iterations: integer(1, 100),
  },
  '/cluster/log': { max: integer(1) },
  '/cluster/nextid': { vmid: integer(100, 999_999_999) },
  '/cluster/resources': { type: allowedValues('vm', 'storage', 'node', 'sdn') },
  '/pools': { poolid: text(), type: allowedValues('qemu', 'lxc', 'storage') },
  '/pools/{poolid}': { type: allowedValues('qemu', 'lxc', 'storage') },
  '/storage': { type: text() },
  '/cluster/mapping/pci': { 'check-node': text() },
  '/cluster/mapping/usb': { 'check-node': text() },
  '/cluster/mapping/dir': { 'check-node': text() },
  '/nodes/{node}/network': {
    type: allowedValues(
      'bridge',
      'bond',
      'eth',
      'alias',
      'vlan',
      'fabric',
      'OVSBridge',
      'OVSBond',
      'OVSPort',
      'OVSIntPort',
      'vnet',
      'any_bridge',
      'any_local_bridge',
      'include_sdn',
    ),
  },
  '/nodes/{node}/apt/history': { limit: integer(1) },
  '/nodes/{node}/disks/list': { 'include-partitions': flag, skipsmart: flag },
  '/nodes/{node}/disks/smart': { disk: { ...text(), required: true } },
  '/nodes/{node}/journal': {
    lastentries: integer(0),
    since: integer(0),
    until: integer(0),
    priority: text(),
  },
  '/nodes/{node}/replication': { guest: integer(100) },
  '/nodes/{node}/replication/{id}/log': { start: integer(0), limit: integer(0) },
  '/nodes/{node}/rrddata': rrdRules,
  '/nodes/{node}/storage': { content: text(), enabled: flag, format: flag, storage: text(), target: text() },
  '/nodes/{node}/storage/{storage}/rrddata': rrdRules,
  '/nodes/{node}/storage/{storage}/content': { content: text(), vmid: integer(100, 999_999_999) },
  '/nodes/{node}/storage/{storage}/prunebackups': {
    'prune-backups': text(),
    type: allowedValues('qemu', 'lxc'),
    vmid: integer(100, 999_999_999),
  },
  '/nodes/{node}/vzdump/defaults': { storage: text() },
  '/nodes/{node}/vzdump/extractconfig': { volume: { ...text(), required: true } },
  '/nodes/{node}/tasks': {
    errors: flag,
    limit: integer(0),
    since: integer(),
    source: allowedValues('archive', 'active', 'all'),
    start: integer(0),
    statusfilter: text(),
    typefilter: text(),
    until: integer(),
    userfilter: text(),
    vmid: integer(100, 999_999_999),
  },
  '/nodes/{node}/tasks/{upid}/log': { download: flag, limit: integer(0), start: integer(0) },
  '/nodes/{node}/qemu': { full: flag },
  '/nodes/{node}/guest/config': { current: flag, snapshot: text() },
  '/nodes/{node}/guest/feature': {
    feature: { ...allowedValues('snapshot', 'clone', 'copy'), required: true },
    snapname: text({ maxLength: 40 }),
  },
  '/nodes/{node}/guest/migrate': { target: text() },
  '/nodes/{node}/guest/rrddata': rrdRules,
};

/** Returns the query rules for a path template. */
export function queryRules(template: string): Rules {
  const genericTemplate = template.replace(/\/(?:qemu|lxc)\/\{vmid\}\//, '/guest/');
  return byTemplate[genericTemplate] ?? none;
}
