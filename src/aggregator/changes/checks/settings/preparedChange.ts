import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import type { PlanChange } from '../../../../contract/intent/plan.ts';
import type { Finding } from '../../../../contract/operate/finding.ts';
import type { PreparedCall } from '../../execution/guestCalls/preparedCall.ts';
import type { CheckResult, HaEffect } from '../findings/checkResult.ts';

/** Types for a checked change and the Proxmox calls that apply it. */

/** The memory and vCPUs that a running guest uses on its node. */
export interface GuestSize {
  readonly memoryBytes: number;
  /** `null` for a container, which can start with more cores than its node has. */
  readonly vcpus: number | null;
}

/**
 * A change after all checks. The plan's verdict and the apply's calls come from the same reads, so an apply does
 * exactly what the plan showed.
 */
export interface PreparedChange {
  readonly findings: readonly CheckResult[];
  readonly changes: readonly PlanChange[];
  readonly ha: readonly HaEffect[];
  /** What a deletion destroys. */
  readonly loss?: Finding;
  /** Whether a deletion leaves the guest's replicas. */
  readonly keepsReplicas?: boolean;
  readonly calls: readonly PreparedCall[];
  /** The diff with explicit disk keys, if the original gave a size without naming the disk. */
  readonly resolvedDiff?: ParsedDiff;
  /** The size of the guest after the change. Absent unless the change creates a guest, or sets its memory or cores. */
  readonly size?: GuestSize;
  /** Where a clone is migrated afterward, because Proxmox cannot copy its template there directly. */
  readonly relocation?: { readonly node: string; readonly storage: string | undefined };
  /** The whole configuration after the change. A new disk is written as it is requested, such as `local:32`. */
  readonly plannedConfig?: GuestConfigValues;
  /** The configuration of a clone's template. */
  readonly sourceConfig?: GuestConfigValues;
  /** For a clone, the update that the same plan makes to its template before. */
  readonly templateUpdate?: ParsedDiff;
  /** For a clone, whether the same plan creates its template. */
  readonly hasNewTemplate?: boolean;
  /** The fields of the entry and the settings of its guest that were not compared. */
  readonly uncompared?: readonly string[] | undefined;
  readonly isNoOp: boolean;
  /** The guest's name and node for display, which the diff may omit. */
  readonly name: string | null;
  readonly node: string | null;
  /** Fingerprint of the live state, which must be unchanged when the plan is applied. */
  readonly fingerprint: string;
}

/** Returns a change that was blocked before any call was prepared. */
export function blockedChange(
  findings: readonly CheckResult[],
  fingerprint: string,
  name: string | null,
  node: string | null,
): PreparedChange {
  return { findings, changes: [], ha: [], calls: [], isNoOp: false, name, node, fingerprint };
}
