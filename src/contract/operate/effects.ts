import type { MaintenanceAction } from './maintenanceMode.ts';
import type { NewBackupJob } from './newBackupJob.ts';

/** What a change would do to its subject. The aggregator's guards judge these, whichever path the change takes. */
export type Effect =
  | {
      /** The guest runs now, or whenever its node boots. */
      readonly kind: 'runGuest';
      /** Whether the change itself connects the guest to a network. */
      readonly connects?: boolean;
      /** The offline node that its configuration was moved from, and that could still use its disks. */
      readonly movedFrom?: string;
    }
  | {
      readonly kind: 'stopGuest';
      /** Whether the guest's process lives on, with its open files. */
      readonly isPause?: boolean;
    }
  | {
      /** Proxmox stops the guest if it runs, and starts it again, without reporting whether that start has failed. */
      readonly kind: 'restartGuest';
    }
  | {
      /** The guest does not respond for a while, and then continues or boots again. */
      readonly kind: 'interruptGuest';
      /** Set if the change interrupts only a container. */
      readonly ifKind?: 'lxc';
    }
  | { readonly kind: 'takeNodeAway' }
  | {
      /** The node starts its guests that have Start at boot. */
      readonly kind: 'bootNode';
      /** Whether the user confirms that no guest with a second copy is among them. */
      readonly copiesStayOff?: boolean;
    }
  | {
      /** The node becomes available to HA, which moves the guests that prefer it. */
      readonly kind: 'returnNode';
    }
  | {
      /** HA moves its guests off the node, or back to it. */
      readonly kind: 'switchMaintenance';
      readonly action: MaintenanceAction;
    }
  | { readonly kind: 'removeSnapshot'; readonly name: string }
  | { readonly kind: 'removeDisk'; readonly disk: string }
  | {
      /** A job starts to back up the guest, and so to prune its backups. */
      readonly kind: 'scheduleBackups';
      /** `without`: the guests that leave a job as it is enabled. */
      readonly by: { readonly job: string; readonly without?: readonly number[] } | { readonly pool: string };
    }
  | { readonly kind: 'changeRetention'; readonly job: string; readonly retention: string }
  | { readonly kind: 'createBackupJob'; readonly job: NewBackupJob }
  | { readonly kind: 'createReplica' | 'removeReplica'; readonly target: string }
  | {
      /** The guest's job to `target` runs, which makes the replica equal to the guest. */
      readonly kind: 'overwriteReplica';
      readonly target: string;
      readonly ifJobIs?: 'enabled';
      /** Whether a migration runs the job, which it does even if the job is disabled. */
      readonly isMigration?: boolean;
      readonly acceptsNewerData?: boolean;
    };

/** Returns whether a guest needs a new start after these effects. */
export function endsGuestProcess(effects: readonly Effect[]): boolean {
  return effects.some(
    (effect) => effect.kind === 'restartGuest' || (effect.kind === 'stopGuest' && effect.isPause !== true),
  );
}

/** The effects of an operation that no guard applies to. */
export const noEffects = (): Effect[] => [];
