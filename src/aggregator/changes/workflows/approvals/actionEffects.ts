import type { LatestBackup, SideEffect } from '../../../../contract/intent/approvalRequest.ts';
import { type Finding, worstFirst } from '../../../../contract/operate/finding.ts';
import { about, type ExplainedFinding, toGuestSubject } from '../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../http/orNull.ts';
import type { ClusterEffect, Previewer } from '../../checks/consequences/proposal.ts';
import { effectUserWarnings, removalWarnings } from '../../checks/feasibility/storageUsers.ts';
import { type CheckResult, toReleased } from '../../checks/findings/checkResult.ts';
import { lastBackupFindings } from '../../checks/findings/lossFindings.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { ActionSubject, GuardedAction } from './actions/guardedAction.ts';
import { type ActionEffect, toEffect, toStateEffect } from './actions/guardedAction.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import type { LiveGuest } from './guestSnapshot.ts';
import type { Precautions } from './precaution.ts';

/** What predicts the effects that an action does not know itself. */
export interface Predictors {
  readonly preview: Previewer;
  readonly precautions: Precautions;
}

/** Lists an action's own effects, followed by its consequences for the cluster; `null` if nothing could be read. */
export async function readSideEffects(
  action: GuardedAction,
  subject: ActionSubject,
  live: LiveGuest,
  cluster: IntentCluster,
  { preview, precautions }: Predictors,
): Promise<ActionEffect[] | null> {
  const predicted = await action.predict(subject, live, cluster);
  if (predicted === null) return null;
  const { consequences } = await preview(cluster, predicted.proposal);
  if (predicted.effects.length === 0 && consequences.some(({ topic }) => topic === 'unknown')) return null;
  const users = await readStorageUsers(action, { ...subject, node: live.node }, cluster);
  if (users === null) return null;
  const precaution = await precautions.plan(subject, live, cluster).catch((error: unknown) => {
    if (!(error instanceof ChangeRejectedError)) throw error;
  });
  if (precaution === undefined) return null;
  return [
    ...[...users, ...(precaution === null ? [] : [precaution.finding])].map((finding) =>
      toEffect('state', null, finding),
    ),
    ...predicted.effects,
    ...consequences.map(toSideEffect),
  ];
}

/** Returns the findings about the guests that lose their storage through an action; `null` if they cannot be read. */
export function readStorageUsers(
  action: GuardedAction,
  subject: ActionSubject,
  { api }: IntentCluster,
): Promise<ExplainedFinding[] | null> {
  const probe = new ClusterProbe(api);
  return orNull(
    action.name === 'destroy'
      ? removalWarnings(probe, subject.vmid)
      : effectUserWarnings(probe, [{ kind: 'stopGuest' }], subject),
  );
}

function toSideEffect(result: ClusterEffect): ActionEffect {
  const { topic, job } = result;
  if (job === undefined) return toStateEffect(result);
  return { ...toStateEffect(result), subject: topic === 'backup' ? 'backup_job' : 'replication', id: job };
}

/** What was read for the preview or the comparison of a request. */
interface ActionFacts {
  /** The results about shared volumes. */
  readonly volumes: readonly CheckResult[];
  readonly effects: readonly ActionEffect[] | null;
  readonly lastBackup: LatestBackup;
}

/** Returns the findings of an action, and its released side effects. Shared volumes come first, even if the rest is unknown. */
export function describeAction(
  action: GuardedAction,
  subject: ActionSubject,
  live: LiveGuest,
  { volumes, effects, lastBackup }: ActionFacts,
): { readonly sideEffects: SideEffect[] | null; readonly findings: Finding[] } {
  const unknown = toEffect('state', null, approvalRequestMessages.otherEffectsUnknown.finding());
  const all = [...volumes.map(toStateEffect), ...(effects ?? [unknown])];
  const main = action.mainEffects(subject, live);
  const findings = [
    ...main.slice(0, 1),
    ...lastBackupFindings(lastBackup, live.snapshot.taken_at ?? 0, action.name === 'destroy'),
    ...main.slice(1),
    ...all.flatMap(({ finding }) => finding ?? []),
  ];
  return {
    sideEffects: effects === null && volumes.length === 0 ? null : all.map(toReleased),
    // A risk is worse than the loss that the request asks for.
    findings: worstFirst(
      about(
        toGuestSubject(live.snapshot),
        findings.toSorted((a, b) => Number(!a.risk) - Number(!b.risk)),
      ),
    ),
  };
}
