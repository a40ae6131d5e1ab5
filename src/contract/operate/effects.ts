import type { OutageRiskKind } from '../model/nodeOutage.ts';
import type { OperationName } from './operations.ts';

/** What a change would do to its subject. The aggregator's guards judge these, whichever path the change takes. */
export type Effect =
  | {
      /** The guest runs now, or whenever its node boots. */
      readonly kind: 'runGuest';
      readonly isAtBoot?: boolean;
      /** Whether the change itself connects the guest to a network. */
      readonly connects?: boolean;
    }
  | { readonly kind: 'stopGuest' }
  | { readonly kind: 'takeNodeAway'; readonly acceptedRisks: readonly OutageRiskKind[] | undefined }
  | { readonly kind: 'removeSnapshot'; readonly name: string }
  | { readonly kind: 'createReplica' | 'removeReplica'; readonly target: string }
  | {
      /** The guest's job to `target` runs, which makes the replica equal to the guest. */
      readonly kind: 'overwriteReplica';
      readonly target: string;
      readonly ifJobIs?: 'enabled' | 'disabled';
      readonly acceptsNewerData?: boolean;
    };

interface Options {
  readonly target: string;
  readonly name: string;
  readonly state?: string;
  readonly start_at_boot?: boolean;
  readonly newer_data?: string;
  readonly accept_risks?: OutageRiskKind[];
}

/** Returns the effects of an operation with parsed options. */
export function effectsOf(operation: OperationName, options: unknown): Effect[] {
  const { target, name, state, start_at_boot, newer_data, accept_risks } = (options ?? {}) as Options;
  const sync = { kind: 'overwriteReplica', target, acceptsNewerData: newer_data === 'overwrite' } as const;
  switch (operation) {
    case 'start':
    case 'resume':
      return [{ kind: 'runGuest' }];
    case 'set_boot':
      return start_at_boot ? [{ kind: 'runGuest', isAtBoot: true }] : [];
    case 'shutdown':
    case 'stop':
    case 'suspend':
      return [{ kind: 'stopGuest' }];
    case 'add_to_ha':
    case 'set_ha_state':
      if (state === 'started') return [{ kind: 'runGuest' }];
      return state === 'stopped' || state === 'disabled' ? [{ kind: 'stopGuest' }] : [];
    case 'reboot_node':
    case 'shut_down_node':
      return [{ kind: 'takeNodeAway', acceptedRisks: accept_risks }];
    case 'delete_snapshot':
      return [{ kind: 'removeSnapshot', name }];
    case 'replicate':
      return [{ kind: 'createReplica', target }];
    case 'remove_replication':
    case 'repair_replication':
      return [{ kind: 'removeReplica', target }];
    case 'sync_replication':
    case 'enable_replication':
      return [sync];
    case 'schedule_replication':
      return [{ ...sync, ifJobIs: 'enabled' }];
    case 'migrate':
    case 'migrate_with_ha':
    case 'relocate_with_ha':
      return [{ ...sync, ifJobIs: 'disabled' }];
    default:
      return [];
  }
}
