import { flag, integer, type Rules, required, vmidRule } from '../parameters.ts';
import { startGuest } from '../world/guestJobs.ts';
import { addGuest, removeGuest, setConfig } from '../world/guestLifecycle.ts';
import type { GuestType } from '../world/guestType.ts';
import type { SimGuest } from '../world/model.ts';
import type { Task } from '../world/tasks.ts';
import type { Volume } from '../world/volumes.ts';
import { requireBridgeAccess, requireValidMtu } from './bridgePrivileges.ts';
import { type ConfigTarget, requireConfigPrivileges } from './configPrivileges.ts';
import { type CreatedDisks, checkDisks, createDisks, freeVolumes } from './diskWrites.ts';
import { poolId, storageId } from './formats.ts';
import { addToHa } from './haConfigWrites.ts';
import {
  guestTypeLabel,
  requireAllocatePrivilege,
  requireAllowedVmid,
  requirePool,
  requirePrivileges,
  type WriteContext,
} from './writeContext.ts';

/** The checks and the task that creating a VM and creating a container share. */

/** Creation parameters for both guest types that are not stored in the configuration. */
export const creationRules: Rules = {
  vmid: required(vmidRule),
  'allow-identity-mismatch': flag,
  bwlimit: integer(0),
  force: flag,
  'ha-managed': flag,
  pool: poolId,
  start: flag,
  storage: storageId,
  unique: flag,
};

/** Checks the privileges and the pool for a new guest. */
export function checkCreation(context: WriteContext, vmid: number): void {
  const { params } = context;
  requirePool(context, params.pool);
  if (params['ha-managed'] === '1') requirePrivileges(context, { path: '/', privileges: ['Sys.Console'] });
  requireAllocatePrivilege(context, vmid, params.pool);
}

/** Checks the privileges, storages and bridges that the configuration needs. */
export function checkSettings(
  context: WriteContext,
  guest: Pick<ConfigTarget, 'type' | 'vmid' | 'isUnprivileged'>,
  settings: readonly (readonly [key: string, value: string])[],
): void {
  const { type } = guest;
  checkDisks(context, type, settings);
  requireConfigPrivileges(context, { ...guest, pool: context.params.pool ?? null, config: null }, settings);
  requireBridgeAccess(context, settings);
  requireValidMtu(type, settings);
}

/** A validated creation request. */
export interface Creation {
  readonly type: GuestType;
  readonly vmid: number;
  readonly settings: readonly (readonly [key: string, value: string])[];
  readonly durationMs: number;
  /** Builds the full configuration once the volumes exist. An exception fails the task. */
  complete(created: CreatedDisks, task: Task, nowMs: number): Map<string, string>;
  /** Last lines of the task's log. */
  readonly lastLines?: readonly string[];
}

/** Starts a creation task. The locked configuration exists immediately, and the volumes follow. */
export function startCreation(context: WriteContext, creation: Creation): string {
  const { parameters, params, view, live, user } = context;
  const { type, vmid, settings, durationMs, complete, lastLines = [] } = creation;
  const node = parameters.node ?? '';
  requireAllowedVmid(context, vmid, `unable to create ${guestTypeLabel(type)} ${vmid} - `);
  const guest = addGuest(view.cluster, { vmid, type, node, lock: 'create', pool: null, nowMs: view.nowMs });
  const volumes: Volume[] = [];
  const { upid } = live.workers.start(
    {
      node,
      type: type === 'qemu' ? 'qmcreate' : 'vzcreate',
      id: String(vmid),
      user,
      lockedVmids: [vmid],
      durationMs,
      undo() {
        freeVolumes(context, volumes);
        removeGuest(view.cluster, guest);
      },
      stages: [
        {
          fraction: 0.3,
          run(task, nowMs) {
            try {
              const created = createDisks(context, type, vmid, node, nowMs, settings);
              volumes.push(...created.volumes);
              setConfig(view.cluster, guest, node, complete(created, task, nowMs));
              guest.lock = 'create';
            } catch (error) {
              const reason = error instanceof Error ? error.message.trimEnd() : 'unknown error';
              throw new Error(`unable to create ${guestTypeLabel(type)} ${vmid} - ${reason}`);
            }
          },
        },
        {
          fraction: 1,
          run(task, nowMs) {
            task.log.push(...lastLines);
            guest.lock = null;
            guest.pool = params.pool ?? null;
            afterCreation(context, guest, task.log, nowMs);
          },
        },
      ],
    },
    view.nowMs,
  );
  return upid;
}

/** Adds the new guest to HA and starts it, if requested. */
function afterCreation(
  { params, view, random }: WriteContext,
  guest: SimGuest,
  log: string[],
  nowMs: number,
): void {
  if (params['ha-managed'] === '1') {
    log.push('Add as HA resource');
    addToHa(view.cluster, guest, params.start === '1' ? 'started' : 'stopped');
  }
  if (params.start === '1' && !guest.template) {
    log.push('Execute autostart');
    startGuest(guest, nowMs, random);
  }
}
