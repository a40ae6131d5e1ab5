import { flag, number, type Rules, required, text } from '../parameters.ts';
import { PveError, parameterError } from '../pveError.ts';
import { isDiskKey } from '../world/guestDisks.ts';
import { hasUids } from '../world/guestUid.ts';
import { storageOf } from '../world/volumes.ts';
import { lxcConfigRules } from './configRules.ts';
import { requireDiskStorage, requireStorage } from './diskWrites.ts';
import { checkCreation, checkSettings, creationRules, startCreation } from './guestCreation.ts';
import { restoreGuest } from './restoreGuest.ts';
import { storedOption } from './storedValues.ts';
import {
  requireFreeVmid,
  requirePrivileges,
  requireQuorum,
  type WriteContext,
  type WriteRoute,
} from './writeContext.ts';

/** `POST /nodes/{node}/lxc`: creates a container, or restores one. */

/** Creation parameters that are not stored in the configuration. The password and keys go only into the container. */
const lxcCreationRules: Rules = {
  ...creationRules,
  bwlimit: number(0),
  ostemplate: required(text({ maxLength: 255 })),
  'ignore-unpack-errors': flag,
  password: text({ minLength: 5 }),
  restore: flag,
  'ssh-public-keys': text(),
};

const defaultRootDiskGib = 4;

/** `POST /nodes/{node}/lxc`: creates a container from a template, or restores one. */
export const createLxcRoute: WriteRoute = {
  method: 'POST',
  template: '/nodes/{node}/lxc',
  rules: { ...lxcConfigRules, ...lxcCreationRules },
  handle(context) {
    const { restore, ostemplate = '' } = context.params;
    if (restore !== '1') return createLxc(context);
    const overrides = Object.entries(context.params).filter(([key]) => !(key in lxcCreationRules));
    return restoreGuest(context, 'lxc', ostemplate, overrides);
  },
};

function createLxc(context: WriteContext): string {
  const { params, parameters, view } = context;
  const vmid = Number(params.vmid);
  const { ostemplate = '' } = params;
  requireQuorum(context);
  // Proxmox VE 9 creates unprivileged containers by default.
  const unprivileged = params.unprivileged ?? (view.cluster.release.haRules ? '1' : '0');
  if (unprivileged === '0' && view.cluster.release.haRules)
    requirePrivileges(context, { path: '/', privileges: ['Sys.Modify'] });
  requireFreeVmid(context, vmid);
  checkSshKeys(params['ssh-public-keys']);
  checkCreation(context, vmid);
  checkTemplate(context, ostemplate);
  const settings = settingsOf(context);
  checkSettings(context, { type: 'lxc', vmid, isUnprivileged: unprivileged === '1' }, settings);
  return startCreation(context, {
    type: 'lxc',
    vmid,
    settings,
    durationMs: view.cluster.timings.guestCreateMs * 2,
    complete({ entries, volumes }, task) {
      if (view.cluster.volumes.find(parameters.node ?? '', ostemplate) === undefined)
        throw new Error(`volume '${ostemplate}' does not exist`);
      for (const { sizeBytes } of volumes)
        task.log.push(`Creating filesystem with ${sizeBytes / 4096} 4k blocks`);
      task.log.push(`extracting archive '${ostemplate}'`);
      if (hasUids(context.view.cluster))
        entries.set('meta', `ctime=${Math.floor(context.view.nowMs / 1000)}`);
      return withDefaults(entries, ostemplate, unprivileged, context);
    },
    lastLines: ['Detected container architecture: amd64'],
  });
}

function checkSshKeys(keys: string | undefined): void {
  if (keys === undefined) return;
  const keyLinePattern =
    /^(?:#.*|\s*|(?:[^\s]+\s+)?(?:ssh-(?:rsa|dss|ed25519)|ecdsa-sha2-\S+|sk-\S+)\s+\S+.*)$/;
  if (!keys.split(/\r?\n/).every((line) => keyLinePattern.test(line)))
    throw new PveError(500, 'SSH public key validation error\n');
}

function checkTemplate(context: WriteContext, ostemplate: string): void {
  const name = storageOf(ostemplate);
  if (name === '') throw new PveError(500, `unable to parse volume ID '${ostemplate}'\n`);
  requireStorage(context, name);
  requirePrivileges(context, {
    path: `/storage/${name}`,
    privileges: ['Datastore.Audit', 'Datastore.AllocateSpace'],
    any: true,
  });
  if (!ostemplate.startsWith(`${name}:vztmpl/`))
    throw parameterError({ ostemplate: `'${ostemplate}' is not a container template` });
}

/** Returns the configuration entries among the parameters. The root disk defaults to 4 GiB on the given storage. */
function settingsOf(context: WriteContext): [key: string, value: string][] {
  const storage = context.params.storage ?? 'local';
  const entries = Object.entries(context.params).flatMap(([key, value]): [string, string][] => {
    if (key in lxcCreationRules || key === 'unprivileged') return [];
    // A bare number is a size in GiB on the default storage.
    return [
      [key, isDiskKey('lxc', key) && /^\d+(?:\.\d+)?(?:,|$)/.test(value) ? `${storage}:${value}` : value],
    ];
  });
  if (entries.some(([key]) => key === 'rootfs')) return entries;
  if (entries.some(([key]) => isDiskKey('lxc', key)))
    throw new PveError(500, "mount points configured, but 'rootfs' not set - aborting\n");
  requireDiskStorage(context, 'lxc', storage);
  return [...entries, ['rootfs', `${storage}:${defaultRootDiskGib}`]];
}

/** Adds the values that Proxmox generates or reads from the template. */
function withDefaults(
  entries: Map<string, string>,
  ostemplate: string,
  unprivileged: string,
  { parameters, params, random }: WriteContext,
): Map<string, string> {
  for (const [key, value] of entries) entries.set(key, storedOption('lxc', key, value, random));
  const defaults: [string, string][] = [
    ['arch', 'amd64'],
    ['hostname', params.hostname ?? `CT${params.vmid ?? parameters.vmid}`],
    ['memory', '512'],
    ['swap', '512'],
  ];
  for (const [key, value] of defaults) if (!entries.has(key)) entries.set(key, value);
  // A plain archive stands for an OCI image, whose settings replace those of the request.
  if (ostemplate.endsWith('.tar')) {
    entries.set('env', 'PATH=/usr/bin');
    entries.set('entrypoint', '/entrypoint.sh');
    entries.set('cmode', 'console');
  }
  // The detected type replaces any requested one other than `unmanaged`.
  if (entries.get('ostype') !== 'unmanaged')
    entries.set('ostype', /\/([a-z]+)-/.exec(ostemplate)?.[1] ?? 'unmanaged');
  if (unprivileged === '1') entries.set('unprivileged', '1');
  return entries;
}
