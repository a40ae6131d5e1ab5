import type { RestorePreview, RestorePreviewRequest } from '../../../contract/operate/restore.ts';
import type { IntentCluster } from '../clusterAccess.ts';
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
  const { backup, shouldKeepMacs, ...checked } = await previewRestore(cluster, request);
  const { findings } = checked;
  if (findings.some(({ verdict }) => verdict === 'blocked')) return checked;
  const guest = restoredGuest(backup, checked, {
    ...(request.overwrite === true ? {} : request),
    keep_mac_addresses: shouldKeepMacs,
  });
  const { consequences } = await preview(cluster, { guests: [guest], steps: [] });
  const added = consequences
    .filter(({ code }) => !findings.some((finding) => finding.code === equivalentCodes[code]))
    .map(({ code, verdict, message }) => ({ code, verdict, message, field: null }));
  return { ...checked, findings: [...findings, ...added] };
}
