import type { Person } from '../../store/accounts/personRepository.ts';
import { ChangeRejectedError } from './changeRejectedError.ts';
import { changeServiceMessages } from './changeServiceMessages.ts';
import type { IntentCluster } from './clusterAccess.ts';

/** Determines from the write access settings whether a cluster may be changed. */

/** The settings that control write access and approvals. All writes are disabled by default. */
export interface IntentSettings {
  /** Global write access. Enabling it requires the confirmation phrase. */
  readonly writesEnabled: boolean;
  /** Whether users may approve their own requests. */
  readonly selfApprovalAllowed: boolean;
  /** `approvals.peopleOnly` of the configuration. Default: off. */
  readonly requiresPersonToApprove?: boolean;
  /** `approvals.trustedNetBoxActors` of the configuration. Default: none. */
  readonly trustedNetBoxActors?: readonly string[];
  /** The people who have used single sign-on, for the two-person rule. Default: none. */
  readonly people?: readonly Person[];
  readonly warnPlaintextPassword: boolean;
  /** Days after which an open approval request expires. */
  readonly requestTtlDays: number;
  /** Returns whether write access is enabled for a cluster. */
  allowsWrites(cluster: IntentCluster): boolean;
}

/** Reads the current settings, so that disabling write access takes effect at the next call. */
export type ReadIntentSettings = () => Promise<IntentSettings>;

/** Returns why a cluster is read-only, or `null` when it is writable. */
export function writeBlocker(
  settings: IntentSettings,
  cluster: IntentCluster,
): { readonly code: string; readonly message: string } | null {
  if (!settings.writesEnabled)
    return {
      code: 'writes_disabled',
      message: changeServiceMessages.writesDisabled(),
    };
  if (!settings.allowsWrites(cluster))
    return {
      code: 'endpoint_writes_disabled',
      message: changeServiceMessages.clusterReadOnly({ cluster: cluster.key }),
    };
  return null;
}

/** Throws a 403 when a cluster is read-only. Every route that changes Proxmox, and every deletion, must call it. */
export function requireWrites(settings: IntentSettings, cluster: IntentCluster): void {
  const blocker = writeBlocker(settings, cluster);
  if (blocker !== null)
    throw new ChangeRejectedError(403, blocker.code, blocker.message, {
      endpoint_id: cluster.endpointIds[0] ?? null,
    });
}
