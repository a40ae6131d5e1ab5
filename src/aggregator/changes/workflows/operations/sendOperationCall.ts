import type { GuestOperationDeclaration } from '../../../../contract/operate/guest/guestOperationDeclaration.ts';
import { guestOperationNames, guestOperations } from '../../../../contract/operate/guest/guestOperations.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { sendDelete } from './sendDelete.ts';

/** Sends the calls of operations to Proxmox, restricted to an allowlist. */

/** The Proxmox API call that performs an operation. */
export type OperationCall =
  | { readonly path: string; readonly params: PveParams; readonly method?: 'PUT' }
  /** Path of the DELETE request. */
  | { readonly deletePath: string };

/** A parameter is allowed by its name, or by a pattern for `name=value`. */
type AllowedCall = readonly [path: RegExp, parameters: readonly (string | RegExp)[]];

/** Returns the calls that a guest operation declares. DELETE requests are checked by {@link sendDelete}. */
function guestCalls({ isDelete, path, parameters = [] }: GuestOperationDeclaration['call']): AllowedCall[] {
  if (isDelete === true) return [];
  return (typeof path === 'string' ? [path] : Object.values(path)).map((template) => [
    new RegExp(
      `^${template
        .replace('{guest}', '/nodes/[^/]+/(?:qemu|lxc)/\\d+')
        .replace('{node}', '/nodes/[^/]+')
        .replace(/\{\w+\}/g, '[^/?]+')}$`,
    ),
    parameters,
  ]);
}

const haSettings = ['max_restart', 'max_relocate', 'group', 'failback', 'comment'];

const groupSettings = ['nodes', 'restricted', 'nofailback', 'comment'];
const ruleSettings = ['type', 'nodes', 'resources', 'strict', 'affinity', 'disable', 'comment'];

const nicKeys = Array.from({ length: 32 }, (_, index) => `net${index}`);
const guestConfigPath = /^\/nodes\/[^/]+\/(?:qemu|lxc)\/\d+\/config$/;

/** A restore would unpack the backup into an existing volume. */
const newVolume = /^(?:rootfs|mp\d+)=[\w.-]+:\d+(?:\.\d+)?(?:,|$)/;
const emptyDrive = /^(?:ide|sata|scsi)\d+=none,media=cdrom$/;

/** Without `force`, Proxmox rejects a restore to a VMID that is in use. */
const restoreSettings = [
  'vmid',
  'storage',
  'unique',
  'onboot',
  'protection',
  'tags',
  'description',
  ...nicKeys,
];

/** The paths that operations may call, each with its allowed parameters. */
const allowedCalls: readonly AllowedCall[] = [
  ...guestOperationNames.flatMap((operation) => guestCalls(guestOperations[operation].call)),
  [/^\/nodes\/[^/]+\/qemu$/, ['archive', 'name', ...restoreSettings]],
  [
    /^\/nodes\/[^/]+\/lxc$/,
    ['ostemplate', 'restore', 'unprivileged', 'hostname', newVolume, ...restoreSettings],
  ],
  // Marks and disconnects the copy of a test restore, and ejects its images.
  [guestConfigPath, ['digest', 'delete', 'name', 'tags', 'description', emptyDrive, ...nicKeys, 'ipconfig0']],
  [guestConfigPath, ['digest', 'onboot', emptyDrive]],
  [/^\/nodes\/[^/]+\/status$/, ['command']],
  [/^\/nodes\/[^/]+\/wakeonlan$/, []],
  [/^\/nodes\/[^/]+\/maintenance$/, ['maintenance-mode']],
  [/^\/nodes\/[^/]+\/services\/[a-z-]+\/start$/, []],
  [/^\/nodes\/[^/]+\/ceph\/start$/, [/^service=osd\.\d+$/]],
  [
    /^\/nodes\/[^/]+\/storage\/[^/]+\/download-url$/,
    ['url', 'content', 'filename', 'checksum', 'checksum-algorithm', 'compression'],
  ],
  [/^\/nodes\/[^/]+\/aplinfo$/, ['storage', 'template']],
  [/^\/cluster\/backup\/[^/?]+$/, ['prune-backups', 'remove', /^delete=maxfiles$/]],
  [/^\/cluster\/ceph\/flags\/noout$/, ['value']],
  [/^\/cluster\/ha\/status\/arm-ha$/, []],
  [/^\/cluster\/ha\/status\/disarm-ha$/, ['resource-mode']],
  [/^\/cluster\/ha\/groups$/, ['group', ...groupSettings]],
  [/^\/cluster\/ha\/groups\/[^/?]+$/, ['delete', 'digest', ...groupSettings]],
  [/^\/cluster\/ha\/rules$/, ['rule', ...ruleSettings]],
  [/^\/cluster\/ha\/rules\/[^/?]+$/, ['delete', 'digest', ...ruleSettings]],
  [/^\/cluster\/ha\/resources$/, ['sid', 'state', ...haSettings]],
  [/^\/cluster\/ha\/resources\/(?:vm|ct):\d+$/, ['state', 'delete', ...haSettings]],
  [/^\/cluster\/ha\/resources\/(?:vm|ct):\d+\/(?:migrate|relocate)$/, ['node']],
];

/**
 * Sends an operation's call and returns the task's UPID. This is the only way that operations reach Proxmox, and no
 * allowed call destroys, overwrites or rolls back a guest. Rejects with `HttpFailure`.
 */
export function sendOperationCall(cluster: IntentCluster, call: OperationCall): Promise<unknown> {
  if ('deletePath' in call) return sendDelete(cluster, call.deletePath);
  const { path, params, method = 'POST' } = call;
  const names = Object.keys(params);
  // Deleting any other setting of a guest could detach or destroy a disk.
  const deleted = guestConfigPath.test(path) && 'delete' in params ? String(params.delete).split(',') : [];
  const isAllowed = (name: string, rules: AllowedCall[1]): boolean =>
    rules.some((rule) => (typeof rule === 'string' ? rule === name : rule.test(`${name}=${params[name]}`)));
  if (
    !deleted.every((key) => nicKeys.includes(key)) ||
    !allowedCalls.some(
      ([pattern, rules]) => pattern.test(path) && names.every((name) => isAllowed(name, rules)),
    )
  )
    throw new Error(`The call is not on the allowlist: ${method} ${path} ${names.join(' ')}`);
  return cluster.api.write(method, path, params);
}
