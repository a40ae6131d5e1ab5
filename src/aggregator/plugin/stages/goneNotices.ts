import type { GoneGuest } from '../../../netbox/plan.ts';
import { sweepCodeOf } from '../../netbox/goneGuests.ts';
import type { StageRequest } from './stageRequest.ts';

/** The job's log cuts a line at 600 characters. */
const longestNames = 250;

/** The guests that a cluster has no more. */
export interface GoneOfCluster {
  readonly gone: readonly GoneGuest[];
  /** Whether _Delete orphan VMs_ is on in the plugin's settings. */
  readonly isSweepOn: boolean;
}

type Asker = Pick<StageRequest, 'cluster' | 'netbox' | 'job'>;

/** What jobs have said of guests that are gone. A job marks only those that the log of an earlier one has named, all and no others. */
export class GoneNotices {
  /** By NetBox and cluster. */
  readonly #named = new Map<string, { readonly code: string | null; readonly job: string }>();

  /** Whether this job is to mark them. */
  isDue(asker: Asker, { gone, isSweepOn }: GoneOfCluster): boolean {
    const named = this.#named.get(keyOf(asker));
    if (!isSweepOn || named === undefined || asker.job === null) return false;
    return named.job !== asker.job && named.code === sweepCodeOf(unmarkedOf(gone));
  }

  /** Lines for the job's log about those that are not marked. */
  tell(asker: Asker, { gone, isSweepOn }: GoneOfCluster): string[] {
    const unmarked = unmarkedOf(gone);
    this.forget(asker);
    if (unmarked.length === 0) return [];
    const sync = `proxbox-aggregator sync --cluster ${asker.cluster}`;
    const names = namesOf(unmarked);
    if (names.length > longestNames)
      return [
        `${unmarked.length} guests are gone from Proxmox and stay in NetBox. See them in the Proxbox console or with: ${sync} --dry-run`,
      ];
    if (asker.job !== null) this.#named.set(keyOf(asker), { code: sweepCodeOf(unmarked), job: asker.job });
    const next =
      isSweepOn && asker.job !== null
        ? 'The next update marks that, because Delete orphan VMs is on.'
        : `To mark that, clean up in the Proxbox console or run: ${sync} --sweep ${sweepCodeOf(gone)}`;
    return [`Gone from Proxmox and still in NetBox: ${names}. ${next}`];
  }

  /** They are named once more before they are marked, also when somebody has taken the mark off. */
  forget(asker: Asker): void {
    this.#named.delete(keyOf(asker));
  }
}

/** The line for the job's log about guests that were marked. */
export function markedText(marked: readonly GoneGuest[]): string {
  return `Gone from Proxmox and marked as decommissioning: ${namesOf(marked)}. Delete them under Soft-deleted VMs.`;
}

export function unmarkedOf(gone: readonly GoneGuest[]): GoneGuest[] {
  return gone.filter(({ isMarked }) => !isMarked);
}

function namesOf(guests: readonly GoneGuest[]): string {
  return guests.map(({ label, vmid }) => `${label} (${vmid})`).join(', ');
}

function keyOf({ netbox, cluster }: Asker): string {
  return JSON.stringify([netbox.url, cluster]);
}
