import { guestLabel } from '../../../../contract/guestName.ts';
import { volumeUseUnknown } from '../../../../contract/intent/approvalRequest.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { ApprovalRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { nodeFindings } from '../../checks/documentEntries/nodeFindings.ts';
import { planFindingMessages } from '../../checks/documentEntries/planFindingMessages.ts';
import { findGuest } from '../../checks/documentEntries/prepareUpdate.ts';
import { removalFindings } from '../../checks/feasibility/diskAccessFindings.ts';
import { haConsequencesOfDeletion } from '../../checks/feasibility/haConsequences.ts';
import { missingPrivilegeFindings } from '../../checks/feasibility/privilegeFindings.ts';
import { removalWarnings } from '../../checks/feasibility/storageUsers.ts';
import { advice, blocked, warning } from '../../checks/findings/checkResult.ts';
import { deletionLoss } from '../../checks/findings/lossFindings.ts';
import {
  describeFailedSearch,
  destroyedVolumes,
  volumeFindings,
} from '../../checks/guards/guestData/volumeFindings.ts';
import { blockedChange, type PreparedChange } from '../../checks/settings/preparedChange.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { linkedClonesText } from '../../facts/cluster/linkedClones.ts';
import { readVolumeUse } from '../../facts/cluster/volumeUse.ts';
import { actionOf, guardedActions, privilegeRequirementOf } from '../approvals/actions/guardedActions.ts';
import { identityOf } from '../approvals/guestSnapshot.ts';

/**
 * Checks a deletion. It prepares no calls, because applying a deletion only creates an approval request.
 *
 * @param openRequest the guest's open request, if any
 */
export async function prepareDelete(
  diff: ParsedDiff,
  probe: ClusterProbe,
  openRequest: Pick<ApprovalRequestRecord, 'id' | 'action' | 'target'> | null,
): Promise<PreparedChange> {
  const facts = await probe.facts();
  const found = findGuest(diff, facts);
  if (!('guest' in found)) return blockedChange([found], found.code, null, diff.payload.node);
  const { guest, node } = found;
  const { vmid, keep_replicas: keepsReplicas = false } = diff.payload;
  let config: Awaited<ReturnType<ClusterProbe['guestConfig']>>;
  let current: Awaited<ReturnType<ClusterProbe['guestStatus']>>;
  try {
    // The resource list can be 10s old, so read the status from the guest itself.
    [config, current] = await Promise.all([
      probe.guestConfig(node, diff.kind, vmid),
      probe.guestStatus(node, diff.kind, vmid),
    ]);
  } catch (error) {
    const reason = error instanceof HttpFailure ? error.message : changeServiceMessages.unexpectedError();
    return blockedChange(
      [
        ...nodeFindings(facts, node, false),
        blocked(
          'guest_unreadable',
          planFindingMessages.guestUnreadable({ guest: guestLabel(guest), error: reason }),
        ),
      ],
      'unreadable',
      guest.name,
      node,
    );
  }
  const findings = [
    ...nodeFindings(facts, node, false),
    openRequest === null
      ? warning('delete_routed_to_deletion_request', planFindingMessages.requiresApproval.finding())
      : openRequest.action === 'destroy'
        ? warning(
            'deletion_already_requested',
            planFindingMessages.deletionAlreadyRequested.finding({ id: openRequest.id }),
          )
        : blocked(
            'other_request_open',
            planFindingMessages.otherRequestOpen({
              guest: guestLabel(guest),
              action: actionOf(openRequest).label,
              id: openRequest.id,
            }),
          ),
  ];
  findings.push(
    ...(await missingPrivilegeFindings([privilegeRequirementOf(guardedActions.destroy, vmid)], probe)),
  );
  const isRequested = openRequest?.action === 'destroy';
  const losesReplicas = keepsReplicas && isRequested && Boolean(openRequest.target?.replicas?.length);
  if (losesReplicas)
    findings.push(
      blocked(
        'other_request_open',
        planFindingMessages.requestDeletesReplicas({ id: openRequest.id }),
        'keep_replicas',
      ),
    );
  if (config.values.protection === '1')
    findings.push(
      blocked('guest_protected', planFindingMessages.guestProtected({ guest: guestLabel(guest) })),
    );
  if (guest.template || config.values.template === '1') {
    const clones = await probe.linkedClones({ vmid, kind: diff.kind, node, config: config.values });
    findings.push(
      clones.length === 0
        ? warning(
            'guest_is_template',
            planFindingMessages.deletesTemplate.finding({ guest: guestLabel(guest) }),
          )
        : blocked('template_in_use', linkedClonesText(guest, clones)),
    );
  }
  const address = { node, kind: diff.kind, vmid };
  findings.push(
    ...(await readVolumeUse(probe, address, destroyedVolumes(vmid)).then(
      (use) => volumeFindings(use, probe.api),
      (error: unknown) => [blocked(volumeUseUnknown, describeFailedSearch(error))],
    )),
  );
  findings.push(...(await removalFindings(probe, address, config.values)));
  findings.push(...(await removalWarnings(probe, vmid)).map((finding) => advice('serves_storage', finding)));
  if (current.status !== 'stopped')
    findings.push(
      warning(
        'guest_not_stopped',
        planFindingMessages.stopBeforeDeletion.finding({
          guest: guestLabel(guest),
          status: current.status ?? changeServiceMessages.unknownState(),
        }),
      ),
    );
  const lock = config.values.lock ?? current.lock;
  if (lock !== null)
    findings.push(
      warning(
        'guest_locked',
        planFindingMessages.lockedBeforeDeletion.finding({ guest: guestLabel(guest), lock }),
      ),
    );
  const ha = await haConsequencesOfDeletion({ kind: diff.kind, vmid, node }, facts.ha, probe);
  if (ha === null)
    findings.push(
      probe.api.onlyMyGuests
        ? warning('ha_unknown', planFindingMessages.haEffectHidden.finding())
        : blocked('ha_unknown', planFindingMessages.haEffectUnknown()),
    );
  // Prefer the name in the configuration. The resource list lags by up to 10s after a creation or rename.
  const name = config.values.name ?? config.values.hostname ?? null;
  const displayName = name ?? guest.name;
  return {
    findings,
    changes: [
      {
        key: 'guest',
        before: planFindingMessages.guestOnNode({ name: displayName ?? vmid, node }),
        after: null,
      },
    ],
    ha: ha ?? [],
    loss: deletionLoss(config.values),
    calls: [],
    isNoOp: isRequested && !losesReplicas,
    keepsReplicas,
    name: displayName,
    node,
    fingerprint: JSON.stringify({
      node,
      name,
      kind: guest.kind,
      // A VMID can be reused by another guest with the same name.
      identity: identityOf(diff.kind, config.values),
      ha: ha?.map(({ id, effect }) => [id, effect]) ?? null,
    }),
  };
}
