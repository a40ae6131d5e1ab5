import type { Params } from '../../../src/simulator/parameters.ts';

/** The audit of one write route against Proxmox's source. docs/reference/proxmox-calls.md describes the results. */
export interface AuditedCall {
  /** Parameters that the aggregator may send. */
  readonly sends?: readonly string[];
  /** Parameters that every call must have with a matching value, because their default deletes, overwrites or exposes something. */
  readonly requires?: Readonly<Record<string, RegExp>>;
  /** Like `requires`, for calls on a guest that HA manages. */
  readonly requiresWithHa?: Readonly<Record<string, RegExp>>;
  /** Parameters that are never sent and whose default is harmless. */
  readonly omits?: readonly string[];
  /** Parameters whose default deletes something but which cannot be sent, with the reason. */
  readonly acceptedDefaults?: Readonly<Record<string, string>>;
  /** The route also takes the settings of this guest type. An omitted setting stays unchanged. */
  readonly settingsOf?: 'qemu' | 'lxc';
}

const vm = '/nodes/{node}/qemu/{vmid}';
const ct = '/nodes/{node}/lxc/{vmid}';
const anyValue = /./;
// By default, HA powers a guest off after 60s, whatever delay the guest is configured with.
const shutdown: AuditedCall = {
  requiresWithHa: { timeout: anyValue },
  omits: ['forceStop', 'keepActive', 'skiplock'],
};
const creationOmits = ['bwlimit', 'ha-managed', 'start'];
// Only an approved restore sends the first two.
const creationSends = ['allow-identity-mismatch', 'force', 'pool', 'storage', 'unique', 'vmid'];
const cloneOmits = ['bwlimit', 'description', 'snapname'];
const moveOmits = ['bwlimit', 'digest', 'target-digest', 'target-vmid'];
const resourceSettings = ['comment', 'failback', 'group', 'max_relocate', 'max_restart'];
const ruleSettings = ['affinity', 'comment', 'disable', 'nodes', 'resources', 'strict', 'type'];
const groupSettings = ['comment', 'nodes', 'nofailback', 'restricted'];

/** Every write call that the aggregator sends to Proxmox, by method and path template. */
export const auditedCalls: Readonly<Record<string, AuditedCall>> = {
  [`POST ${vm}/status/start`]: { omits: ['debug', 'force-cpu', 'machine', 'skiplock', 'timeout'] },
  [`POST ${ct}/status/start`]: { omits: ['debug', 'force-cpu', 'machine', 'skiplock', 'timeout'] },
  [`POST ${vm}/status/shutdown`]: shutdown,
  [`POST ${ct}/status/shutdown`]: shutdown,
  [`POST ${vm}/status/stop`]: { sends: ['overrule-shutdown'], omits: ['keepActive', 'skiplock', 'timeout'] },
  [`POST ${ct}/status/stop`]: { sends: ['overrule-shutdown'], omits: ['keepActive', 'skiplock', 'timeout'] },
  [`POST ${vm}/status/reboot`]: { omits: ['timeout'] },
  [`POST ${ct}/status/reboot`]: {
    acceptedDefaults: { timeout: 'Proxmox kills the container after any timeout.' },
  },
  [`POST ${vm}/status/reset`]: { omits: ['skiplock'] },
  [`POST ${vm}/status/suspend`]: { omits: ['skiplock', 'statestorage', 'todisk'] },
  [`POST ${vm}/status/resume`]: { omits: ['nocheck', 'skiplock'] },

  [`POST ${vm}/migrate`]: {
    sends: ['online', 'target', 'targetstorage', 'with-conntrack-state', 'with-local-disks'],
    omits: ['bwlimit', 'force', 'migration_network', 'migration_type'],
  },
  [`POST ${ct}/migrate`]: {
    sends: ['restart', 'target', 'target-storage'],
    omits: ['bwlimit', 'online', 'timeout'],
  },

  [`POST ${vm}/snapshot`]: { sends: ['description', 'snapname', 'vmstate'] },
  [`POST ${ct}/snapshot`]: { sends: ['description', 'snapname'] },
  [`DELETE ${vm}/snapshot/{snapname}`]: { omits: ['force'] },
  [`DELETE ${ct}/snapshot/{snapname}`]: { omits: ['force'] },
  [`POST ${vm}/snapshot/{snapname}/rollback`]: { sends: ['start'] },
  [`POST ${ct}/snapshot/{snapname}/rollback`]: { sends: ['start'] },

  'POST /nodes/{node}/vzdump': {
    sends: ['notes-template', 'protected', 'prune-backups'],
    // The node's vzdump.conf can set `mode: stop` or another storage.
    requires: {
      remove: /^0$/,
      compress: /^(1|gzip|lzo|zstd)$/,
      mode: anyValue,
      storage: anyValue,
      vmid: /^\d+$/,
    },
    omits: [
      ...['all', 'bwlimit', 'exclude', 'fleecing', 'ionice', 'lockwait', 'mailnotification', 'mailto'],
      ...['notification-mode', 'pool', 'quiet', 'stopwait', 'zstd'],
    ],
  },

  [`POST ${vm}/clone`]: {
    sends: ['format', 'full', 'name', 'newid', 'pool', 'storage', 'target'],
    omits: cloneOmits,
  },
  [`POST ${ct}/clone`]: {
    sends: ['full', 'hostname', 'newid', 'pool', 'storage', 'target'],
    omits: cloneOmits,
  },
  [`POST ${vm}/move_disk`]: {
    sends: ['delete', 'disk', 'storage'],
    omits: [...moveOmits, 'format', 'target-disk'],
  },
  [`POST ${ct}/move_volume`]: {
    sends: ['delete', 'storage', 'volume'],
    omits: [...moveOmits, 'target-volume'],
  },

  'POST /nodes/{node}/qemu': {
    sends: [...creationSends, 'archive'],
    omits: creationOmits,
    settingsOf: 'qemu',
  },
  'POST /nodes/{node}/lxc': {
    sends: [...creationSends, 'ostemplate', 'password', 'restore', 'ssh-public-keys'],
    // Proxmox VE 8 creates a privileged container by default.
    requires: { unprivileged: anyValue },
    omits: [...creationOmits, 'ignore-unpack-errors'],
    settingsOf: 'lxc',
  },
  [`PUT ${vm}/config`]: {
    sends: ['delete', 'digest', 'revert'],
    omits: ['force', 'skiplock'],
    settingsOf: 'qemu',
  },
  [`POST ${vm}/config`]: {
    sends: ['delete', 'digest'],
    omits: ['background_delay', 'force', 'import-working-storage', 'revert', 'skiplock'],
    settingsOf: 'qemu',
  },
  [`PUT ${ct}/config`]: { sends: ['delete', 'digest', 'revert'], settingsOf: 'lxc' },
  [`POST ${vm}/template`]: { omits: ['disk'] },
  [`POST ${ct}/template`]: {},
  'POST /pools': { sends: ['poolid'], omits: ['comment'] },
  'PUT /pools': { sends: ['allow-move', 'delete', 'poolid', 'vms'], omits: ['comment', 'storage'] },
  [`PUT ${vm}/resize`]: { sends: ['digest', 'disk', 'size'], omits: ['skiplock'] },
  [`PUT ${ct}/resize`]: { sends: ['digest', 'disk', 'size'] },
  [`DELETE ${vm}`]: { sends: ['purge'], omits: ['destroy-unreferenced-disks', 'skiplock'] },
  [`DELETE ${ct}`]: { sends: ['purge'], omits: ['destroy-unreferenced-disks', 'force'] },

  'DELETE /nodes/{node}/storage/{storage}/content/{volume}': { omits: ['delay'] },
  'DELETE /nodes/{node}/tasks/{upid}': {},
  'POST /nodes/{node}/status': { sends: ['command'] },
  'POST /nodes/{node}/wakeonlan': {},
  'PUT /nodes/{node}/maintenance': { sends: ['maintenance-mode'] },
  'POST /cluster/backup': {
    sends: ['all', 'compress', 'exclude', 'mode', 'notes-template', 'pool', 'remove', 'schedule', 'vmid'],
    // The job would otherwise prune by the storage's retention, and a repeated call would create a second job.
    requires: { 'prune-backups': /^keep-/, id: anyValue, storage: anyValue },
    omits: ['comment', 'enabled', 'node', 'script', 'tmpdir'],
  },
  'PUT /cluster/backup/{id}': {
    sends: ['delete', 'enabled', 'exclude', 'prune-backups', 'remove', 'vmid'],
    omits: 'all comment compress mode node notes-template pool schedule script storage tmpdir'.split(' '),
  },
  'PUT /nodes/{node}/storage/{storage}/content/{volume}': {
    sends: ['protected'],
    requires: { protected: /^1$/ },
    omits: ['notes'],
  },
  'POST /cluster/replication': {
    sends: ['comment', 'id', 'rate', 'schedule', 'skip-freeze-fs', 'target', 'type'],
    omits: ['disable'],
  },
  'PUT /cluster/replication/{id}': {
    sends: ['disable', 'schedule'],
    requires: { digest: anyValue },
    omits: ['comment', 'rate', 'skip-freeze-fs'],
  },
  'DELETE /cluster/replication/{id}': {
    omits: ['force'],
    acceptedDefaults: {
      keep: 'The preview names the replica. One that was kept would make every later job fail.',
    },
  },
  'POST /nodes/{node}/replication/{id}/schedule_now': {},
  'POST /nodes/{node}/services/{service}/start': {},
  // The default starts every Ceph daemon of the node.
  'POST /nodes/{node}/ceph/start': { requires: { service: /^osd\.\d+$/ } },
  'POST /nodes/{node}/storage/{storage}/download-url': {
    sends: ['checksum', 'checksum-algorithm', 'compression', 'content', 'filename', 'url'],
    omits: ['verify-certificates'],
  },
  // It always overwrites, and verifying a checksum would delay the copy after our last check of the name.
  'POST /nodes/{node}/storage/{storage}/upload': {
    sends: ['content', 'filename'],
    omits: ['checksum', 'checksum-algorithm'],
  },
  'POST /nodes/{node}/aplinfo': { sends: ['storage', 'template'] },
  'PUT /cluster/ceph/flags/{flag}': { sends: ['value'] },

  'POST /cluster/ha/resources': {
    sends: ['sid', ...resourceSettings],
    // The default state is `started`, which would start a guest that is off.
    requires: { state: anyValue },
    omits: ['type'],
  },
  'PUT /cluster/ha/resources/{sid}': { sends: ['delete', 'state', ...resourceSettings], omits: ['digest'] },
  'DELETE /cluster/ha/resources/{sid}': {
    acceptedDefaults: {
      purge: 'Proxmox VE 8 rejects the parameter, and the confirmation says that the guest leaves its rules.',
    },
  },
  'POST /cluster/ha/resources/{sid}/migrate': { sends: ['node'] },
  'POST /cluster/ha/resources/{sid}/relocate': { sends: ['node'] },
  'POST /cluster/ha/rules': { sends: ['rule', ...ruleSettings] },
  // Without the digest, a change overwrites one that another user has just made.
  'PUT /cluster/ha/rules/{rule}': { sends: ['delete', ...ruleSettings], requires: { digest: anyValue } },
  'DELETE /cluster/ha/rules/{rule}': {},
  'POST /cluster/ha/groups': { sends: ['group', ...groupSettings], omits: ['type'] },
  'PUT /cluster/ha/groups/{group}': { sends: ['delete', ...groupSettings], requires: { digest: anyValue } },
  'DELETE /cluster/ha/groups/{group}': {},
  'POST /cluster/ha/status/disarm-ha': { sends: ['resource-mode'] },
  'POST /cluster/ha/status/arm-ha': {},

  [`POST ${vm}/vncproxy`]: { sends: ['websocket'], omits: ['generate-password', 'height', 'width'] },
  [`POST ${vm}/termproxy`]: { sends: ['serial'] },
  [`POST ${ct}/termproxy`]: {},
  'POST /nodes/{node}/termproxy': { omits: ['cmd', 'cmd-opts'] },
};

/** Returns the parameters of a call that are required and that are missing or have another value. */
export function missingParameters(
  { requires, requiresWithHa }: AuditedCall,
  params: Params,
  isHaGuest: boolean,
): string[] {
  return Object.entries({ ...requires, ...(isHaGuest ? requiresWithHa : {}) })
    .filter(([name, pattern]) => !pattern.test(params[name] ?? ''))
    .map(([name]) => name);
}
