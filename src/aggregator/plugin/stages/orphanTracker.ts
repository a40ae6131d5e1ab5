import { guestLabel } from '../../../contract/guestName.ts';
import type { OrphanedVm } from '../../../netbox/reconcile/plan.ts';
import { computeSweepCode } from '../../netbox/orphanConfirmation.ts';
import type { StageRequest } from './stageRequest.ts';
import { syncStageMessages } from './syncStageMessages.ts';

/** Tracks the orphaned NetBox VMs that the plugin's sync jobs have reported. */

/** The maximum length of a list of VM names. The job log truncates lines at 600 characters. */
const maxNamesLength = 250;

/** The orphaned VMs of one cluster. */
export interface ClusterOrphans {
  readonly orphans: readonly OrphanedVm[];
  /** Whether _Delete orphan VMs_ is on in the plugin's settings. */
  readonly marksOrphans: boolean;
}

type Requester = Pick<StageRequest, 'cluster' | 'netbox' | 'jobId'>;

/**
 * Tracks the orphaned VMs that jobs have reported. A job marks them only if an earlier job logged exactly the same
 * list.
 */
export class OrphanTracker {
  /** The last reported orphan list, by NetBox instance and cluster. */
  readonly #reported = new Map<string, { readonly code: string | null; readonly job: string }>();

  /** Whether this job should mark the orphans. */
  shouldMark(requester: Requester, { orphans, marksOrphans }: ClusterOrphans): boolean {
    const reported = this.#reported.get(keyOf(requester));
    if (!marksOrphans || reported === undefined || requester.jobId === null) return false;
    return reported.job !== requester.jobId && reported.code === computeSweepCode(unmarkedOrphans(orphans));
  }

  /** Returns the job log lines about the unmarked orphans, and records that they were reported. */
  report(requester: Requester, { orphans, marksOrphans }: ClusterOrphans): string[] {
    const unmarked = unmarkedOrphans(orphans);
    this.reset(requester);
    if (unmarked.length === 0) return [];
    const sync = `proxbox-aggregator sync --cluster ${requester.cluster}`;
    const names = namesOf(unmarked);
    if (names.length > maxNamesLength)
      return [syncStageMessages.manyOrphans({ count: unmarked.length, command: `${sync} --dry-run` })];
    if (requester.jobId !== null)
      this.#reported.set(keyOf(requester), { code: computeSweepCode(unmarked), job: requester.jobId });
    return [
      marksOrphans && requester.jobId !== null
        ? syncStageMessages.orphansToMark({ names })
        : syncStageMessages.orphansFound({ names, command: `${sync} --sweep ${computeSweepCode(orphans)}` }),
    ];
  }

  /** Requires the orphans to be reported again before they are marked, for example after a user removed the mark. */
  reset(requester: Requester): void {
    this.#reported.delete(keyOf(requester));
  }
}

/** Returns the job log line about the VMs that were marked. */
export function markedOrphansText(marked: readonly OrphanedVm[]): string {
  return syncStageMessages.orphansMarked({ names: namesOf(marked) });
}

/** Returns the orphans that are not marked yet. */
export function unmarkedOrphans(orphans: readonly OrphanedVm[]): OrphanedVm[] {
  return orphans.filter(({ isMarked }) => !isMarked);
}

function namesOf(guests: readonly OrphanedVm[]): string {
  return guests.map(({ label, vmid }) => guestLabel({ vmid, name: label })).join(', ');
}

function keyOf({ netbox, cluster }: Requester): string {
  return JSON.stringify([netbox.url, cluster]);
}
