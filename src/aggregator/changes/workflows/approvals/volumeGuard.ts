import type { Clock } from '../../../../base/clock.ts';
import { volumeUseUnknown } from '../../../../contract/intent/approvalRequest.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { firstBlocker } from '../../checks/feasibility/findings.ts';
import { type CheckResult, warning } from '../../checks/findings/checkResult.ts';
import { checkMessages } from '../../checks/findings/findingMessages.ts';
import { guardMessages } from '../../checks/guards/guardMessages.ts';
import { describeFailedSearch, volumeFindings } from '../../checks/guards/guestData/volumeFindings.ts';
import { notChecked } from '../../checks/guards/notChecked.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { readVolumeUse, type VolumeUse } from '../../facts/cluster/volumeUse.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { ActionSubject, GuardedAction } from './actions/guardedAction.ts';
import { actionOf } from './actions/guardedActions.ts';

/** Keeps every guarded action from destroying the data of another guest. */

/** Reads who else uses the volumes that an action destroys. Rejects with `HttpFailure`. */
export async function readAffectedUse(
  action: GuardedAction,
  subject: ActionSubject,
  cluster: IntentCluster,
): Promise<VolumeUse> {
  return readVolumeUse(
    new ClusterProbe(cluster.api),
    subject,
    await action.affectedVolumes(subject, cluster),
  );
}

/** Returns the findings about a request's volumes, and about what a token for one pool cannot check. */
export function requestFindings(use: VolumeUse, { api }: IntentCluster): CheckResult[] {
  const activity = {
    code: 'activity_unknown',
    finding: checkMessages.activityUnchecked.finding(),
    text: guardMessages.activityHidden(),
    needs: { 'Sys.Audit': '/' },
  };
  return [...volumeFindings(use, api), ...(api.onlyMyGuests ? [notChecked(api, activity)] : [])];
}

/** Throws a 409 if one of the {@link requestFindings} blocks. `consequence` is the sentence that ends the message. */
export function requireUnusedVolumes(use: VolumeUse, cluster: IntentCluster, consequence: string): void {
  const blocker = firstBlocker(requestFindings(use, cluster));
  if (blocker !== null) throw new ChangeRejectedError(409, blocker.code, `${blocker.message} ${consequence}`);
}

/** Identifies what the search could not cover. An approval accepts only the gaps that existed at its time. */
export function volumeGaps(use: VolumeUse): string[] {
  return [
    ...[...use.unreadable, ...use.offline].map(({ vmid }) => String(vmid)),
    ...(use.mayHaveHiddenGuests ? ['hidden'] : []),
    ...(use.hiddenStorage !== undefined ? ['aliases'] : []),
  ];
}

/** A search that takes longer than this is reused for a multiple of its duration. */
const slowSearchMs = 2_000;
const reuseFactor = 30;

/** Provides the findings for an open request page, whose refreshes must not keep a large cluster busy. */
export class DisplayedVolumeFindings {
  readonly #clock: Clock;
  readonly #searches = new Map<number, { readonly findings: Promise<CheckResult[]>; expiresMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Reports a failed read as a warning. */
  read(record: ApprovalRequestRecord, cluster: IntentCluster): Promise<CheckResult[]> {
    const startedMs = this.#clock.monotonicMs();
    for (const [id, { expiresMs }] of this.#searches) if (expiresMs <= startedMs) this.#searches.delete(id);
    const cached = this.#searches.get(record.id);
    if (cached !== undefined) return cached.findings;
    const findings = readAffectedUse(actionOf(record), record, cluster).then(
      (use) => requestFindings(use, cluster),
      (error: unknown) => [
        warning(
          volumeUseUnknown,
          explain(checkMessages.sharedDisksUnchecked.finding(), describeFailedSearch(error)),
        ),
      ],
    );
    const search = { findings, expiresMs: Number.POSITIVE_INFINITY };
    this.#searches.set(record.id, search);
    return findings.finally(() => {
      const durationMs = this.#clock.monotonicMs() - startedMs;
      search.expiresMs = startedMs + (durationMs > slowSearchMs ? durationMs * reuseFactor : 0);
    });
  }
}
