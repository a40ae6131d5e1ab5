import { gib } from '../../base/units.ts';
import { allowedValues, flag, integer, number, type Rules, required, text } from '../parameters.ts';
import { PveError, parameterError } from '../pveError.ts';
import { guestFromPath } from '../routes/route.ts';
import { isCloudInit } from '../world/guestDisks.ts';
import { respawnProcess, startGuest, stopGuest } from '../world/guestJobs.ts';
import type { GuestType } from '../world/guestType.ts';
import { isManaged } from '../world/ha/isManaged.ts';
import { identityError, moveRefusal } from '../world/identitySupport.ts';
import { runningQemu } from '../world/machineVersions.ts';
import {
  type LocalVolume,
  localDevices,
  localVolumes,
  mappedDevices,
  missingStorages,
} from '../world/migration.ts';
import { moveGuest, type SimCluster, type SimGuest } from '../world/model.ts';
import { commonBaseError } from '../world/replication.ts';
import { startError } from '../world/startError.ts';
import { formatElapsed, logTimestamp, type Task } from '../world/tasks.ts';
import { storageOf } from '../world/volumes.ts';
import type { Stage } from '../world/workers.ts';
import { requireDiskStorage } from './diskWrites.ts';
import { nodeName } from './formats.ts';
import { requestHaMove } from './haRequests.ts';
import { transferError } from './volumeTransfer.ts';
import {
  forBothGuestTypes,
  guestTypeLabel,
  requireQuorum,
  requireUnlocked,
  type WriteContext,
} from './writeContext.ts';

const progressLines = 5;
const volumeScanError = "Problem found while scanning volumes - can't migrate VM - check log";

const rules: Readonly<Record<GuestType, Rules>> = {
  qemu: {
    bwlimit: integer(0),
    force: flag,
    migration_network: text(),
    migration_type: allowedValues('secure', 'insecure'),
    online: flag,
    target: required(nodeName),
    targetstorage: text(),
    'with-conntrack-state': flag,
    'with-local-disks': flag,
  },
  lxc: {
    bwlimit: number(0),
    online: flag,
    restart: flag,
    target: required(nodeName),
    'target-storage': text(),
    timeout: integer(),
  },
};

/**
 * `POST …/migrate`: migrates a guest, directly or through HA. Like Proxmox, it does not check free space on the
 * target before starting the task.
 */
export const migrateRoutes = forBothGuestTypes((type) => [
  {
    method: 'POST',
    template: `/nodes/{node}/${type}/{vmid}/migrate`,
    rules: rules[type],
    privileges: [{ path: '/vms/{vmid}', privileges: ['VM.Migrate'] }],
    handle: migrateGuest,
  },
]);

/** A validated migration request. */
interface Migration {
  readonly guest: SimGuest;
  readonly source: string;
  readonly target: string;
  /** Whether a VM keeps running during the migration. */
  readonly isLive: boolean;
  /** A container that is stopped, moved and started again. */
  readonly isRestartMigration: boolean;
  readonly volumesToMove: readonly LocalVolume[];
  /** Maps a source storage to the target storage. */
  readonly storageFor: (storage: string) => string;
}

/** Migrates the guest named in the path, and returns the task ID. */
export function migrateGuest(context: WriteContext): string {
  const { params, parameters, view } = context;
  const target = params.target ?? '';
  if (target === parameters.node) throw parameterError({ target: 'target is local node.' });
  requireQuorum(context);
  if (!view.cluster.nodes.has(target)) throw new PveError(500, `no such cluster node '${target}'\n`);
  const guest = guestFromPath(context);
  const refusal = moveRefusal(view.cluster, guest, target);
  if (refusal !== null) throw new PveError(500, identityError(target, refusal));
  requireUnlocked(context, guest);
  const isRunning = guest.startedAtMs !== null;
  const isVm = guest.type === 'qemu';
  if (isRunning && params.online !== '1' && params.restart !== '1')
    throw new PveError(
      500,
      isVm
        ? "can't migrate running VM without --online\n"
        : "can't migrate running container without --online or --restart\n",
    );
  const jobs = view.cluster.replications.filter((job) => job.guest === guest.vmid);
  if (isVm && isRunning && jobs.length > 0 && !jobs.some((job) => job.target === target))
    throw new PveError(
      500,
      `Cannot live-migrate replicated VM to node '${target}' - not a replication target. Use 'force' to override.\n`,
    );
  const storageFor = storageMap(context, guest.type);
  const missing = missingStorages(view.cluster, guest, target).find((name) => storageFor(name) === name);
  if (missing !== undefined)
    throw new PveError(500, `storage '${missing}' is not available on node '${target}'\n`);
  if (isManaged(view.cluster.store, guest)) return requestHaMove(context, guest, target);
  return startMigration(context, {
    guest,
    source: view.nodeOf(guest),
    target,
    isLive: isRunning && isVm,
    isRestartMigration: isRunning && !isVm,
    volumesToMove: localVolumes(view.cluster, guest),
    storageFor,
  });
}

/**
 * Parses the target storage mapping: `shared`, `local:shared,fast:shared`, or `1` for the same storages as on the
 * source.
 */
function storageMap(context: WriteContext, type: GuestType): Migration['storageFor'] {
  const list = context.params.targetstorage ?? context.params['target-storage'] ?? '1';
  const pairs = new Map<string, string>();
  for (const entry of list.split(/[;,\s]+/)) {
    const [from = '', to] = entry.split(':');
    if (from === '' || from === '1') continue;
    requireDiskStorage(context, type, to ?? from);
    pairs.set(to === undefined ? '' : from, to ?? from);
  }
  return (storage) => pairs.get(storage) ?? pairs.get('') ?? storage;
}

function startMigration(context: WriteContext, migration: Migration): string {
  const { view, live, user, random } = context;
  const { guest, source, target, isLive, isRestartMigration, volumesToMove } = migration;
  const { timings } = view.cluster;
  const isReachable = canReach(view.cluster, target);
  const bytes = volumesToMove.reduce((total, { sizeBytes, isImage }) => total + (isImage ? 0 : sizeBytes), 0);
  const stopMs = isRestartMigration ? timings.guestStopMs : 0;
  const moveMs = isLive
    ? timings.migrationMinMs + random.next() * (timings.migrationMaxMs - timings.migrationMinMs)
    : timings.secondMs;
  const durationMs = isReachable
    ? stopMs + moveMs + (bytes / gib) * timings.copyMsPerGib + (isRestartMigration ? timings.guestStartMs : 0)
    : timings.noRouteMs;
  const log = (task: Task, nowMs: number, line: string): void => {
    task.log.push(`${logTimestamp(nowMs)} ${line}`);
  };
  const abort = (task: Task, nowMs: number, reason: string): never => {
    log(task, nowMs, `ERROR: migration aborted (duration ${formatElapsed(task, nowMs)}): ${reason}`);
    throw new Error('migration aborted');
  };
  const finishWithProblems = (task: Task, nowMs: number, reason: string): never => {
    log(task, nowMs, `ERROR: ${reason}`);
    log(task, nowMs, `ERROR: migration finished with problems (duration ${formatElapsed(task, nowMs)})`);
    throw new Error('migration problems');
  };
  const startOnTarget = (task: Task, nowMs: number): void => {
    const ip = view.cluster.nodes.get(target)?.ip;
    const command = `/usr/bin/ssh -e none -o 'BatchMode=yes' -o 'HostKeyAlias=${target}' root@${ip} pct start ${guest.vmid}`;
    log(task, nowMs, 'start container on target node');
    log(task, nowMs, `# ${command}`);
    const cause = startError(view.cluster, guest, target);
    if (cause !== null) {
      task.log.push(cause);
      finishWithProblems(task, nowMs, `command '${command}' failed: exit code 255`);
    }
    startGuest(guest, nowMs, random);
  };
  const requireTarget = (task: Task, nowMs: number): void => {
    if (!canReach(view.cluster, target))
      finishWithProblems(task, nowMs, 'online migrate failure - connection to the target was lost');
  };
  const progress: Stage[] = Array.from({ length: progressLines }, (_, index) => {
    const fraction = (index + 1) / (progressLines + 1);
    return {
      fraction,
      run(task, nowMs) {
        requireTarget(task, nowMs);
        log(task, nowMs, progressLine(migration, bytes, fraction));
      },
    };
  });
  return live.workers.start(
    {
      node: source,
      type: guest.type === 'qemu' ? 'qmigrate' : 'vzmigrate',
      id: String(guest.vmid),
      user,
      lockedVmids: [guest.vmid],
      durationMs,
      interruptedStatus: isLive ? 'migration problems' : 'migration aborted',
      undo(task, nowMs) {
        guest.lock = null;
        // Other failures have already logged their error.
        if (isLive && !task.log.some((line) => line.includes(' ERROR: '))) {
          log(task, nowMs, 'ERROR: online migrate failure - interrupted by signal');
          log(task, nowMs, 'aborting phase 2 - cleanup resources');
          log(
            task,
            nowMs,
            `ERROR: migration finished with problems (duration ${formatElapsed(task, nowMs)})`,
          );
        }
        // Once its configuration has moved, the container stays on the target, running or not.
        const hasMoved = view.cluster.store.guestNodes.get(guest.vmid) !== source;
        if (!isRestartMigration || hasMoved || guest.startedAtMs !== null) return;
        log(task, nowMs, 'start container on source node');
        startGuest(guest, nowMs, random);
      },
      stages: isReachable
        ? [
            {
              fraction: 0,
              run(task: Task, nowMs: number) {
                const blocker = localResourceBlocker(context, migration);
                if (blocker !== null) abort(task, nowMs, blocker);
                if (isRestartMigration) log(task, nowMs, `shutdown CT ${guest.vmid}`);
                const ip = view.cluster.nodes.get(target)?.ip;
                const name = `${guestTypeLabel(guest.type)} ${guest.vmid}`;
                log(task, nowMs, `starting migration of ${name} to node '${target}' (${ip})`);
                const blocked = volumeBlockers(context, migration);
                if (blocked.length > 0) {
                  for (const line of blocked) log(task, nowMs, line);
                  log(task, nowMs, `ERROR: ${volumeScanError}`);
                  log(task, nowMs, 'aborting phase 1 - cleanup resources');
                  abort(task, nowMs, volumeScanError);
                }
                const job = view.cluster.replications.find(
                  (other) => other.guest === guest.vmid && other.target === target,
                );
                const syncError = job && (job.fault ?? commonBaseError(view.cluster, job, guest));
                if (syncError != null) abort(task, nowMs, syncError);
                guest.lock = 'migrate';
                if (!isLive) return;
                guest.keptMachine = runningQemu(view.cluster, guest).machine;
                log(task, nowMs, `starting ${name} on remote node '${target}'`);
                const cause = startError(view.cluster, guest, target);
                if (cause !== null) {
                  log(task, nowMs, `[${target}] ${cause}`);
                  finishWithProblems(
                    task,
                    nowMs,
                    'online migrate failure - remote command failed with exit code 255',
                  );
                }
                log(
                  task,
                  nowMs,
                  `starting online/live migration on unix:/run/qemu-server/${guest.vmid}.migrate`,
                );
              },
            },
            ...(isRestartMigration ? [{ fraction: stopMs / durationMs, run: () => stopGuest(guest) }] : []),
            ...(isLive || bytes > 0 ? progress : []),
            {
              fraction: 1,
              run(task: Task, nowMs: number) {
                requireTarget(task, nowMs);
                completeMove(context, migration, nowMs);
                if (isRestartMigration) startOnTarget(task, nowMs);
                log(task, nowMs, `migration finished successfully (duration ${formatElapsed(task, nowMs)})`);
              },
            },
          ].sort((a, b) => a.fraction - b.fraction)
        : [
            {
              fraction: 1,
              run(task, nowMs) {
                const ip = view.cluster.nodes.get(target)?.ip;
                log(task, nowMs, `ssh: connect to host ${ip} port 22: No route to host`);
                abort(task, nowMs, "Can't connect to destination address using public key");
              },
            },
          ],
    },
    view.nowMs,
  ).upid;
}

function canReach(cluster: SimCluster, name: string): boolean {
  const node = cluster.nodes.get(name);
  return node?.power === 'on' && !node.isolated;
}

/** Returns the error for a local resource that prevents the migration from starting. */
function localResourceBlocker(
  { params, view }: WriteContext,
  { guest, target, isLive, isRestartMigration }: Migration,
): string | null {
  if (isRestartMigration && params.restart !== '1') return 'lxc live migration is currently not implemented';
  const devices = localDevices(guest);
  if (devices.length > 0) return `can't migrate VM which uses local devices: ${devices.join(', ')}`;
  const mapped = mappedDevices(view.cluster, guest);
  const missing = mapped.filter(({ nodes }) => !nodes.includes(target)).map(({ key }) => key);
  if (missing.length > 0) return `can't migrate to '${target}': missing mapped devices ${missing.join(', ')}`;
  const notLiveMigratable = mapped
    .filter((device) => !device.isLiveMigratable)
    .map(({ key, mapping }) => `${key}:${mapping}`);
  return isLive && notLiveMigratable.length > 0
    ? `can't live migrate running VM which uses following mapped devices: ${notLiveMigratable.join(', ')}`
    : null;
}

/** Returns log lines for the volumes that cannot be migrated. */
function volumeBlockers(
  { params, view }: WriteContext,
  { guest, target, isLive, volumesToMove, storageFor }: Migration,
): string[] {
  for (const { volid } of volumesToMove) {
    const owner = Number(/(?:vm|base|subvol)-(\d+)-[^/]*$/.exec(volid)?.[1] ?? guest.vmid);
    if (owner === guest.vmid) continue;
    return [
      guest.type === 'qemu'
        ? `can't migrate local disk '${volid}': owned by other VM (owner = VM ${owner})`
        : `can't migrate local volume '${volid}': owned by other guest (owner = ${owner})`,
    ];
  }
  const isAllowed = !isLive || params['with-local-disks'] === '1';
  // Cloud-init and TPM state volumes are copied even without `with-local-disks`.
  const blocked = volumesToMove.filter(
    ({ key, volid, isImage }) => isImage || !(isAllowed || isCloudInit(volid) || key === 'tpmstate0'),
  );
  if (blocked.length > 0)
    return blocked.flatMap(({ volid, isUnused }) => [
      `found local disk '${volid}' (${isUnused ? 'unused' : 'attached'})`,
      `can't migrate local disk '${volid}': ${
        isAllowed
          ? 'local cdrom image'
          : "can't live migrate attached local disks without with-local-disks option"
      }`,
    ]);
  for (const volume of volumesToMove) {
    const error = transferError(view.cluster, guest, volume, storageFor(storageOf(volume.volid)));
    if (error !== null) return [`can't migrate local disk '${volume.volid}': ${error}`];
  }
  const requested = new Map<string, number>();
  for (const { volid, allocatedBytes } of volumesToMove) {
    const storage = storageFor(storageOf(volid));
    requested.set(storage, (requested.get(storage) ?? 0) + allocatedBytes);
  }
  return [...requested]
    .filter(([storage, bytes]) => bytes > view.cluster.volumes.freeBytes(target, storage))
    .map(([storage]) => `storage migration to '${storage}' on '${target}' failed - No space left on device`);
}

function progressLine({ isLive }: Migration, bytes: number, fraction: number): string {
  const percent = `${(fraction * 100).toFixed(2)}%`;
  if (bytes > 0)
    return `transferred ${((bytes / gib) * fraction).toFixed(1)} GiB of ${(bytes / gib).toFixed(1)} GiB (${percent})`;
  return `migration ${isLive ? 'active' : 'running'}, transferred ${percent} of VM-state`;
}

/** Moves the guest and its local volumes to the target node. A VM gets a new process there. */
function completeMove(context: WriteContext, migration: Migration, nowMs: number): void {
  const { view, random } = context;
  const { guest, source, target, isLive, volumesToMove, storageFor } = migration;
  const { volumes } = view.cluster;
  for (const { key, volid, sizeBytes, format } of volumesToMove) {
    const storage = storageFor(storageOf(volid));
    const old = volumes.find(source, volid);
    if (storage === storageOf(volid) || old === undefined) continue;
    const created = volumes.allocate(target, storage, {
      vmid: guest.vmid,
      type: guest.type,
      sizeBytes,
      format,
      nowMs,
    });
    volumes.free(old);
    guest.config.set(key, (guest.config.get(key) ?? '').replace(volid, created.volid));
  }
  guest.lock = null;
  moveGuest(view.cluster, guest, target);
  if (isLive) respawnProcess(guest, nowMs, random);
}
