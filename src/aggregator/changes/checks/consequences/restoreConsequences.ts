import { worstFirst } from '../../../../contract/operate/finding.ts';
import { about, toGuestSubject } from '../../../../contract/operate/findingCatalog.ts';
import type { RestorePreview, RestorePreviewRequest } from '../../../../contract/operate/restore.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { type CheckResult, findingsIn, toReleased } from '../findings/checkResult.ts';
import { effectMessages } from '../findings/findingMessages.ts';
import { lossSince, restoredBackupFindings } from '../findings/lossFindings.ts';
import { previewRestore } from '../restore/previewRestore.ts';
import type { Previewer } from './proposal.ts';
import { restoredGuest } from './restoredGuest.ts';

/** The restore's own findings about the original guest, by the code of the consequence that would repeat them. */
const equivalentCodes: Readonly<Record<string, string>> = {
  address_in_use: 'duplicate_address',
  mac_in_use: 'duplicate_mac',
};

/** Checks a restore like {@link previewRestore}, and adds its consequences unless it is blocked. */
export async function previewRestoreWithConsequences(
  cluster: IntentCluster,
  request: RestorePreviewRequest,
  preview: Previewer,
): Promise<RestorePreview> {
  const { backup, shouldKeepMacs, findings, ...checked } = await previewRestore(cluster, request);
  const { kind, taken_at: takenAt } = backup.listEntry;
  const subject = toGuestSubject({ ...checked, kind });
  const main =
    request.overwrite === true
      ? [lossSince('sinceBackup', takenAt)]
      : [effectMessages.restores.finding({ node: checked.node }), ...restoredBackupFindings(takenAt)];
  const toReply = (results: readonly CheckResult[]): RestorePreview => ({
    ...checked,
    findings: results.map(toReleased),
    ranked_findings: worstFirst([...about(subject, main), ...findingsIn(results, subject)]),
  });
  if (findings.some(({ verdict }) => verdict === 'blocked')) return toReply(findings);
  const guest = restoredGuest(backup, checked, {
    ...(request.overwrite === true ? {} : request),
    keep_mac_addresses: shouldKeepMacs,
  });
  const { consequences } = await preview(cluster, { guests: [guest], steps: [] });
  const added = consequences
    .filter(({ code }) => !findings.some((finding) => finding.code === equivalentCodes[code]))
    .map(({ topic: _topic, vmid: _vmid, job: _job, replica_target: _target, ...result }) => ({
      ...result,
      field: null,
    }));
  return toReply([...findings, ...added]);
}
