import { PveError, parameterError } from '../pveError.ts';
import { backedUpDisks, extractConfig, parseSavedConfig } from '../world/backups.ts';
import { diskDefaultKey, disksOf, isCloudInit, markUnused, unusedVolumes } from '../world/guestDisks.ts';
import { addGuest, newMac, newUuid, removeGuest, setConfig } from '../world/guestLifecycle.ts';
import type { GuestType } from '../world/guestType.ts';
import { adoptUid, hasUids, register, registrationIn } from '../world/guestUid.ts';
import type { SimGuest } from '../world/model.ts';
import { formatPropertyString } from '../world/propertyString.ts';
import { resetJobStates } from '../world/replicas.ts';
import { storageOf, type Volume } from '../world/volumes.ts';
import { requireBridgeAccess } from './bridgePrivileges.ts';
import { requireConfigPrivileges } from './configPrivileges.ts';
import { progressStages } from './copyProgress.ts';
import { freeVolumes, requireDiskStorage } from './diskWrites.ts';
import { withHwaddr, withMac, withNewMac } from './storedValues.ts';
import {
  guestTypeLabel,
  requireAllocatePrivilege,
  requireAllowedVmid,
  requireFreeVmid,
  requirePrivileges,
  requireQuorum,
  requireUnlocked,
  type WriteContext,
} from './writeContext.ts';

type Settings = readonly (readonly [key: string, value: string])[];

/**
 * Restores a backup to a free VMID, or with `force` over an existing guest. Like Proxmox, it deletes the old disks
 * before it reads the backup's data.
 *
 * @param overrides settings that replace the saved ones
 */
export function restoreGuest(
  context: WriteContext,
  type: GuestType,
  volid: string,
  overrides: Settings,
): string {
  const { params, parameters, view, live, user } = context;
  const { cluster } = view;
  const vmid = Number(params.vmid);
  const node = parameters.node ?? '';
  const errorPrefix = `unable to restore ${guestTypeLabel(type)} ${vmid} - `;
  const found = cluster.guests.get(vmid);
  const existing =
    params.force === '1' && found?.type === type && view.nodeOf(found) === node ? found : undefined;
  if (params['allow-identity-mismatch'] !== undefined && !hasUids(cluster))
    throw parameterError({
      'allow-identity-mismatch':
        'property is not defined in schema and the schema does not allow additional properties',
    });
  requireQuorum(context);
  if (existing === undefined || !context.hasPrivilege(`/vms/${vmid}`, 'VM.Backup'))
    requireAllocatePrivilege(context, vmid, undefined);
  const storage = params.storage ?? (type === 'lxc' ? 'local' : null);
  if (storage !== null) requireDiskStorage(context, type, storage);
  const settings = overrides.filter(([key]) => key !== 'unprivileged');
  requireConfigPrivileges(
    context,
    { type, vmid, pool: null, config: null, isUnprivileged: params.unprivileged === '1' },
    settings,
  );
  if (existing === undefined) requireFreeVmid(context, vmid, type === 'qemu' ? errorPrefix : '');
  else requireUnlocked(context, existing);
  if (existing === undefined) requireAllowedVmid(context, vmid, errorPrefix);
  if (type === 'lxc' && existing !== undefined) requireOverwritable(existing, errorPrefix);

  const ownUid = existing && registrationIn(existing.config)?.uid;
  const guest =
    existing ?? addGuest(cluster, { vmid, type, node, lock: 'create', pool: null, nowMs: view.nowMs });
  guest.lock = 'create';
  register(cluster, guest, view.nowMs);
  const restore = new Restore(context, guest, node, storage);
  const bytes = cluster.volumes.find(node, volid)?.sizeBytes ?? 0;
  const stage = (fraction: number, step: (nowMs: number, log: string[]) => void) => ({
    fraction,
    run(task: { log: string[] }, nowMs: number): void {
      try {
        step(nowMs, task.log);
      } catch (error) {
        const reason = error instanceof Error ? error.message.trim() : String(error);
        throw new Error(type === 'lxc' ? `${errorPrefix}${reason}` : reason);
      }
    },
  });
  return live.workers.start(
    {
      node,
      type: type === 'qemu' ? 'qmrestore' : 'vzrestore',
      id: String(vmid),
      user,
      lockedVmids: [vmid],
      durationMs: cluster.timings.guestCreateMs + (bytes / 1024 ** 3) * cluster.timings.copyMsPerGib,
      undo: () => restore.undo(existing === undefined),
      stages: [
        {
          fraction: 0,
          run: (task) => void task.log.push(`recovering backed-up configuration from '${volid}'`),
        },
        stage(0.02, () => {
          if (existing !== undefined) requireOverwritable(existing, errorPrefix);
          restore.readConfig(volid, settings, existing);
          restore.checkUid(ownUid);
        }),
        stage(0.05, (nowMs) => restore.replaceDisks(nowMs)),
        ...progressStages(bytes),
        stage(1, (nowMs, log) => {
          const backup = cluster.volumes.find(node, volid)?.backup;
          if (backup?.damage === 'data') failExtraction(type, volid, log);
          guest.identity = backup?.identity ?? guest.identity;
          restore.finish(nowMs);
        }),
      ],
    },
    view.nowMs,
  ).upid;
}

/** Fails like the program that extracts a damaged backup. Only its output names the cause. */
function failExtraction(type: GuestType, volid: string, log: string[]): never {
  if (!volid.includes('/vzdump-')) {
    log.push('restore failed: Failed to parse chunk 0d12f983 - Data blob has wrong CRC checksum.');
    throw new Error(
      `command '${type === 'qemu' ? 'pbs-restore' : 'proxmox-backup-client restore'}' failed: exit code 255`,
    );
  }
  log.push(
    type === 'qemu' ? 'vma: restore failed - read short extent (72 bytes)' : 'tar: Unexpected EOF in archive',
  );
  throw new Error(`command '${type === 'qemu' ? 'vma extract' : 'tar xpf'}' failed: exit code 2`);
}

function requireOverwritable(
  { type, startedAtMs, protected: isProtected }: SimGuest,
  errorPrefix: string,
): void {
  if (isProtected) throw new PveError(500, `${errorPrefix}protection mode enabled\n`);
  if (startedAtMs !== null)
    throw new PveError(
      500,
      type === 'lxc' ? "can't overwrite running container\n" : `${errorPrefix}vm is running\n`,
    );
}

/** The steps of one restore task. */
class Restore {
  readonly #context: WriteContext;
  readonly #guest: SimGuest;
  readonly #node: string;
  readonly #storage: string | null;
  readonly #allocated: Volume[] = [];
  #config = new Map<string, string>();
  #hasChangedGuest = false;
  #uidToAdopt: string | undefined;

  constructor(context: WriteContext, guest: SimGuest, node: string, storage: string | null) {
    this.#context = context;
    this.#guest = guest;
    this.#node = node;
    this.#storage = storage;
  }

  /** Reads and checks the saved configuration, and merges it with the parameters. */
  readConfig(volid: string, overrides: Settings, existing: SimGuest | undefined): void {
    const context = this.#context;
    const { params, random, view } = context;
    const { type } = this.#guest;
    const config = parseSavedConfig(extractConfig(view.cluster, this.#node, volid));
    requireBridgeAccess(context, config);
    const wasPrivileged = existing !== undefined && existing.config.get('unprivileged') !== '1';
    if (
      type === 'lxc' &&
      config.get('unprivileged') !== '1' &&
      !wasPrivileged &&
      view.cluster.release.haRules
    )
      requirePrivileges(context, { path: '/', privileges: ['Sys.Modify'] });
    if (type === 'lxc') this.#selectMountPoints(config);
    const isUnique = params.unique === '1';
    for (const [key, value] of config)
      if (isUnique && /^net\d+$/.test(key)) config.set(key, withNewMac(type, value, newMac(random)));
    if (isUnique && config.has('smbios1')) config.set('smbios1', `uuid=${newUuid(random)}`);
    if (config.has('vmgenid')) config.set('vmgenid', newUuid(random));
    for (const [key, value] of overrides) {
      if (value === '') config.delete(key);
      else if (/^(?:rootfs|mp\d+)$/.test(key))
        config.set(key, `${value},size=${Number(/:([\d.]+)/.exec(value)?.[1]) * 1024}M`);
      else if (!/^net\d+$/.test(key)) config.set(key, value);
      else if (type === 'qemu') config.set(key, withMac(value, random));
      // `unique` takes precedence over a container's network parameters.
      else if (!isUnique) config.set(key, withHwaddr(value, random));
    }
    this.#config = config;
  }

  /** Refuses the backup of another guest, unless the call allows it. A guest that had no `uid` may get the backup's. */
  checkUid(ownUid: string | undefined): void {
    const { params, view } = this.#context;
    const guest = this.#guest;
    const uid = registrationIn(this.#config)?.uid;
    if (uid === undefined || uid === ownUid) return;
    if (!hasUids(view.cluster)) this.#config.delete('meta');
    else if (ownUid === undefined || guest.pendingUid === uid) this.#uidToAdopt = guest.pendingUid = uid;
    else if (params['allow-identity-mismatch'] !== '1') {
      const type = guestTypeLabel(guest.type);
      throw new Error(
        `backup belongs to another guest: its uid '${uid}' differs from uid '${ownUid}' of the existing ${type} ${guest.vmid} - use 'allow-identity-mismatch' to overwrite the ${type} anyway`,
      );
    }
  }

  /** With `rootfs`, only the passed mount points are restored. Otherwise, a saved bind mount needs `root@pam`. */
  #selectMountPoints(config: Map<string, string>): void {
    const { params, user } = this.#context;
    for (const [key, value] of config) {
      if (!/^mp\d+$/.test(key)) continue;
      if (params.rootfs !== undefined) config.delete(key);
      else if (value.startsWith('/') && user !== 'root@pam')
        throw new Error(`restoring '${key}' to bind mount is only possible for root`);
    }
  }

  /** A VM loses its old disks before the new ones are allocated, and a container afterward. */
  replaceDisks(nowMs: number): void {
    const { type, vmid } = this.#guest;
    const { volumes } = this.#context.view.cluster;
    const config = this.#config;
    const savedKeys = new Set(backedUpDisks(type, config).map(({ key }) => key));
    const disks = disksOf(type, config).filter(({ key, volid }) => {
      const isRestored = type === 'lxc' || savedKeys.has(key) || isCloudInit(volid);
      if (!isRestored) config.delete(key);
      return isRestored;
    });
    this.#hasChangedGuest = true;
    if (type === 'qemu') this.#clearGuest(new Set(disks.map(({ key }) => key)));
    for (const { key, volid, sizeBytes, options } of disks) {
      const volume = volumes.allocate(this.#node, this.#storage ?? storageOf(volid), {
        vmid,
        type,
        sizeBytes,
        nowMs,
        ...(isCloudInit(volid) ? { suffix: 'cloudinit' } : {}),
      });
      this.#allocated.push(volume);
      config.set(
        key,
        formatPropertyString(new Map(options).set(diskDefaultKey[type], volume.volid), diskDefaultKey[type]),
      );
    }
    if (type === 'lxc') this.#clearGuest('all');
  }

  finish(nowMs: number): void {
    if (this.#guest.type === 'qemu') resetJobStates(this.#context.view.cluster, this.#guest.vmid);
    setConfig(this.#context.view.cluster, this.#guest, this.#node, this.#config);
    if (this.#uidToAdopt !== undefined && this.#context.params.unique !== '1')
      adoptUid(this.#context.view.cluster, this.#guest, this.#uidToAdopt, nowMs);
    this.#guest.pendingUid = undefined;
    this.#guest.lock = null;
  }

  /** After a failure, a VM remains without its disks, and a container is removed. */
  undo(isNew: boolean): void {
    freeVolumes(this.#context, this.#allocated);
    this.#guest.lock = null;
    if (this.#guest.type === 'lxc' && (isNew || this.#hasChangedGuest))
      removeGuest(this.#context.view.cluster, this.#guest);
  }

  /** Deletes the old configuration and the disks with these keys. The other disks become unused. */
  #clearGuest(keys: ReadonlySet<string> | 'all'): void {
    const guest = this.#guest;
    const { cluster } = this.#context.view;
    const old = [
      ...disksOf(guest.type, guest.config).map(({ key, volid }) => [key, volid] as const),
      ...unusedVolumes(guest.config),
    ];
    for (const [key, volid] of old) {
      const volume = cluster.volumes.find(this.#node, volid);
      if (keys !== 'all' && !keys.has(key)) markUnused(guest.type, this.#config, volid);
      else if (volume !== undefined) cluster.volumes.free(volume);
    }
    guest.snapshots.clear();
    guest.pending.clear();
    setConfig(cluster, guest, this.#node, guest.type === 'qemu' ? [['memory', '128']] : []);
  }
}
