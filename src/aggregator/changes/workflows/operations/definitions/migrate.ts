import { formatBytes } from '../../../../../base/format.ts';
import { parseFlag } from '../../../../../base/propertyString.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { volumeUseUnknown } from '../../../../../contract/intent/approvalRequest.ts';
import { reasonCodes } from '../../../../../contract/intent/reasonCodes.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import { migrate as declaration } from '../../../../../contract/operate/guest/migrate.ts';
import { blockerMessage } from '../../../../../contract/operate/preconditions.ts';
import { freeMemoryAfter } from '../../../../../ha/localResources/checkMemory.ts';
import { summarize, toVerdict } from '../../../../../ha/localResources/checkPlacement.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { asWarning } from '../../../checks/findings/checkResult.ts';
import { checkMessages } from '../../../checks/findings/findingMessages.ts';
import { volumeFindings } from '../../../checks/guards/guestData/volumeFindings.ts';
import { ClusterProbe, readGuestConfig } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { applicabilityBlocker, guestOperation, lockRecoveryHint } from '../guestOperation.ts';
import type { GuestSubject } from '../guestSubject.ts';
import { haProgress, isHaInTransition, readHaState } from '../haProgress.ts';
import { readMigratedVolumeUse } from '../migratedVolumes.ts';
import { readMigrationCheck } from '../migrationCheck.ts';
import { migrationCheckMessages } from '../migrationCheckMessages.ts';
import { assessMigration, blockersOf, findingsOf, guestBlocker } from '../migrationTargets.ts';
import { findMoveFailure, isLeftStopped, moveRecoveryHint } from '../moveResult.ts';
import { operationStepMessages } from '../operationStepMessages.ts';
import { toTargetFinding } from '../placementRisks.ts';
import { hindersReturn, isRiskOrUnknown, rankTargets } from '../targetRanking.ts';

/** The migrate operation, with its live checks and its list of target nodes. */
export const migrate = guestOperation(declaration, {
  isIdempotent: true,
  cancelHint: migrationCheckMessages.canceled(),

  async isInDesiredState(guest, { target }, api, sent) {
    if (guest.node !== target || guest.lock === 'migrate') return false;
    const haState = await readHaState(guest, api);
    if (sent === null) return haState !== 'migrate' && haState !== 'relocate';
    return !isLeftStopped(guest, sent) && !isHaInTransition(haState) && haState !== 'error';
  },

  progress: async (guest, api) => haProgress(await readHaState(guest, api)),

  async findFailure(guest, { target }, api, sent) {
    const failure = await findMoveFailure(guest, await readHaState(guest, api), target, api, sent);
    // proxbox-api clients follow a migration by the UPID of its first task.
    return failure === null ? null : { ...failure, upid: null };
  },

  recoveryHint: (guest, _options, sent) =>
    lockRecoveryHint(declaration, guest) ?? moveRecoveryHint(guest, sent),

  async blocker(guest, { target, storage }, api) {
    const { lock } = guest;
    if (lock !== null)
      return { code: 'guest_locked', message: blockerMessage({ code: 'guest_locked', lock }, guest) };
    const haState = await readHaState(guest, api);
    if (haState === 'migrate' || haState === 'relocate')
      return {
        code: 'ha_busy',
        message: migrationCheckMessages.haAlreadyMoving({ guest: guestLabel(guest) }),
      };
    const stateBlocker = applicabilityBlocker(declaration, guest);
    if (stateBlocker !== null) return stateBlocker;
    if (storage !== undefined && guest.isManaged !== false)
      return {
        code: reasonCodes.unsupported,
        message: migrationCheckMessages.haIgnoresStorage({ guest: guestLabel(guest) }),
      };
    const assessment = await assessMigration(api, guest, { target, storage });
    const blocker = guestBlocker(guest, assessment);
    if (blocker !== null) return blocker;
    const [candidate] = assessment.targets;
    if (candidate === undefined)
      return { code: 'target_not_allowed', message: operationStepMessages.noSuchNode({ node: target }) };
    const unchecked = candidate.reportedFindings.find(({ topic }) => topic === 'volumeUse');
    if (unchecked !== undefined) return { code: volumeUseUnknown, message: unchecked.text };
    const { isPossible, reason } = toVerdict(findingsOf(candidate));
    return isPossible === false
      ? {
          code: 'target_not_allowed',
          message: migrationCheckMessages.targetBlocked({ guest: guestLabel(guest), node: target, reason }),
        }
      : null;
  },

  findings: migrationFindings,
  async extraParams(guest, { target }, { api }) {
    if (guest.kind !== 'qemu' || guest.status === 'stopped') return {};
    const check = await readMigrationCheck(api, guest);
    if ('lock' in check) return {};
    const withConntrack = check.supportsConntrack && (await orNull(needsConntrack(guest, target, api)));
    return {
      ...(check.hasLocalDisks && { 'with-local-disks': 1 }),
      ...(withConntrack && { 'with-conntrack-state': 1 }),
    };
  },

  choices: {
    async target(guest, { api }) {
      const assessment = await assessMigration(api, guest);
      const isLive = guest.kind === 'qemu' && guest.status !== 'stopped';
      const targets = assessment.targets.map((target) => ({
        node: target.query.target.name,
        findings: findingsOf(target),
        freeMemoryBytes: freeMemoryAfter(target.query),
      }));
      return {
        unavailableReason: guestBlocker(guest, assessment)?.message ?? null,
        choices: rankTargets(targets).map(({ node, findings, freeMemoryBytes }) => {
          const warnings = findings.filter(isRiskOrUnknown);
          const hasReplica = findings.some(({ level, topic }) => level === 'note' && topic === 'replica');
          const copyText = hasReplica
            ? migrationCheckMessages.copiesChanges()
            : migrationCheckMessages.copiesDisks();
          return {
            value: node,
            detail: [
              formatFreeMemory(freeMemoryBytes),
              ...(isLive ? [migrationCheckMessages.liveMigration()] : []),
              ...(assessment.hasLocalDisks ? [copyText] : []),
              ...warnings.flatMap(({ topic, text }) => (topic === 'memory' ? [] : [text])),
              ...findings.filter(hindersReturn).map(({ text }) => text),
            ].join(' · '),
            hasWarning: warnings.length > 0,
            unavailableReason: summarize(blockersOf(findings)) || null,
          };
        }),
      };
    },
  },
});

/** Without its tracked connections, the target's firewall would drop those of the VM. HA ignores the parameter. */
async function needsConntrack(
  { node, kind, vmid, isManaged }: GuestSubject,
  target: string,
  api: ClusterApi,
): Promise<boolean> {
  if (isManaged === true) return false;
  const { nics } = await readGuestConfig(api, node, kind, vmid);
  if (!nics.some(({ options }) => parseFlag(options.get('firewall')))) return false;
  return (await pveApi.migrationCapabilities.read(api, { node: target }))['has-dbus-vmstate'] === true;
}

/** Lists the risks of a migration that Proxmox would accept, such as an older CPU on the target. */
export async function migrationFindings(
  guest: GuestSubject,
  api: ClusterApi,
  options: { readonly target: string; readonly storage?: string | undefined } | undefined,
): Promise<ExplainedFinding[]> {
  if (options === undefined) return [];
  const probe = new ClusterProbe(api);
  const { targets } = await assessMigration(api, guest, { ...options, probe });
  const risks = targets.flatMap((target) => findingsOf(target)).filter(isRiskOrUnknown);
  const use = await readMigratedVolumeUse(probe, guest);
  return [
    ...risks.map(toTargetFinding),
    ...(use === null
      ? []
      : volumeFindings(use, api).map(
          (result) => asWarning(result, checkMessages.targetData.finding()).finding,
        )),
  ];
}

function formatFreeMemory(freeBytes: number | null): string {
  if (freeBytes === null) return migrationCheckMessages.memoryUnknown();
  return freeBytes < 0
    ? migrationCheckMessages.memoryInsufficient({ size: formatBytes(-freeBytes) })
    : migrationCheckMessages.memoryFree({ size: formatBytes(freeBytes) });
}
