import { guestLabel } from '../../../contract/guestName.ts';
import type { OrphanedVm } from '../../../netbox/reconcile/plan.ts';
import type { PluginEndpoint } from '../../../netbox/settings.ts';
import { isProtectiveMode } from '../../../netbox/syncModes.ts';
import { computeSweepCode } from '../../netbox/orphanConfirmation.ts';
import type { ReportedOrphanStore } from '../../store/records/pluginRecord.ts';
import type { StageRequest } from './stageRequest.ts';
import { syncStageMessages } from './syncStageMessages.ts';

/** Tracks the orphaned NetBox VMs that the plugin's sync jobs have reported. */

/** The maximum length of a list of VM names. The job log truncates lines at 600 characters. */
const maxNamesLength = 250;

/** The maximum number of lines with new orphans in one job's log. Later jobs report the others. */
const maxLines = 20;

/** The orphaned VMs of one cluster. */
export interface ClusterOrphans {
  readonly orphans: readonly OrphanedVm[];
  /** Whether _Delete orphan VMs_ is on in the plugin's settings. */
  readonly marksOrphans: boolean;
}

type Requester = Pick<StageRequest, 'cluster' | 'netbox' | 'jobId'>;

/** Tracks the orphaned VMs that jobs have reported. A job marks a VM only if an earlier job's log named it. */
export class OrphanTracker {
  readonly #store: ReportedOrphanStore;

  constructor(store: ReportedOrphanStore) {
    this.#store = store;
  }

  /** Returns the orphans that this job should mark. */
  async findDue(
    { netbox, cluster, jobId }: Requester,
    { orphans, marksOrphans }: ClusterOrphans,
  ): Promise<OrphanedVm[]> {
    if (!marksOrphans || jobId === null) return [];
    const reported = await this.#store.readReportedOrphans(netbox.url, cluster);
    return orphans.filter(({ id, isMarked }) => !isMarked && id in reported && reported[id] !== jobId);
  }

  /**
   * Returns the job log lines about the orphans, and records the unmarked ones that they name. A marked VM is
   * forgotten, so it is reported again if a user removes the mark.
   *
   * @param marked the orphans that this job has marked
   */
  async report(
    { netbox, cluster, jobId }: Requester,
    { orphans, marksOrphans }: ClusterOrphans,
    marked: readonly OrphanedVm[],
  ): Promise<string[]> {
    const unmarked = orphans.filter((orphan) => !orphan.isMarked && !marked.includes(orphan));
    const willMark = marksOrphans && jobId !== null;
    const groups = groupByLine(unmarked);
    // The sweep command affects all orphans, so it is offered only with the complete list.
    const named = willMark || groups.length === 1 ? groups.slice(0, maxLines) : [];
    if (jobId !== null)
      await this.#store.saveReportedOrphans(
        netbox.url,
        cluster,
        Object.fromEntries(named.flat().map(({ id }) => [id, jobId])),
      );
    const sync = `proxbox-aggregator sync --cluster ${cluster}`;
    const lines = named.map(namesOf).map((names) =>
      willMark
        ? syncStageMessages.orphansToMark({ names })
        : syncStageMessages.orphansFound({
            names,
            command: `${sync} --sweep ${computeSweepCode(orphans)}`,
          }),
    );
    if (named.length < groups.length)
      lines.push(syncStageMessages.manyOrphans({ count: unmarked.length, command: `${sync} --dry-run` }));
    return [
      ...lines,
      ...groupByLine(marked).map((group) => syncStageMessages.orphansMarked({ names: namesOf(group) })),
    ];
  }
}

function groupByLine(orphans: readonly OrphanedVm[]): OrphanedVm[][] {
  const groups: OrphanedVm[][] = [];
  for (const orphan of orphans) {
    const last = groups.at(-1);
    if (last !== undefined && namesOf([...last, orphan]).length <= maxNamesLength) last.push(orphan);
    else groups.push([orphan]);
  }
  return groups;
}

function namesOf(guests: readonly OrphanedVm[]): string {
  return guests.map(({ label, vmid }) => guestLabel({ vmid, name: label })).join(', ');
}

/** Whether the plugin's settings let a job mark the orphaned VMs of an endpoint's cluster. */
export function marksOrphans(endpoint: PluginEndpoint | undefined): boolean {
  return endpoint?.marksOrphans === true && !isProtectiveMode(endpoint.syncOptions.modes.sync_mode_vm);
}
