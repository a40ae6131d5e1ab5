import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { requestPreviewSchema } from '../../../contract/intent/approvalRequest.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import type { ReclaimableSpace } from '../../../contract/intent/reclaimableSpace.ts';
import { maxRequestVolumes, requestOptionsFor } from '../../../contract/intent/reclaimableSpace.ts';
import { selectedVolumeFindings } from '../../approvals/requestReview.ts';
import { volumeMessages as messages } from '../../text/volumeMessages.ts';
import { volumeLossWarning } from '../../text/volumeText.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess } from '../operations/clusterAccess.ts';
import { submitDraft } from './submitRequest.ts';

/** Requests the deletion of the listed volumes. Resolves to `false` if the user cancels. */
export async function requestVolumeDeletion(
  context: FlowContext,
  clusterId: string,
  { storage, node, volumes: chosen }: ReclaimableSpace,
  title: string,
): Promise<boolean> {
  const volumes = chosen.slice(0, maxRequestVolumes);
  // One guest can have more backups than a request, so the user could not select fewer.
  if (chosen.length > volumes.length)
    void context.host.notify('info', messages.onlyFirst({ max: maxRequestVolumes }));
  const access = await checkClusterAccess(context, clusterId, messages.operation(), 'delete_volumes');
  if (access === null) return false;
  const { cluster } = access;
  return submitDraft(context, access, title, {
    ...(volumes.some(({ doubt }) => doubt !== undefined) && { warning: volumeLossWarning(volumes) }),
    hasSameSubject: (other) =>
      other.action === 'delete_volumes' && other.name === storage && other.node === node,
    preview: async () =>
      requestPreviewSchema.parse({
        action: 'delete_volumes',
        cluster,
        vmid: 0,
        kind: 'unknown',
        name: storage,
        blocker: null,
        ranked_findings: selectedVolumeFindings(volumes, (vmid) =>
          context.model.guest(context.model.guestId(clusterId, vmid)),
        ),
        volumes: volumes.map((volume) => ({ ...volume, state: 'requested' })),
      }),
    create: (intent, reason) =>
      intent.call(intentRoutes.createVolumeRequest, {
        body: {
          cluster,
          storage,
          node,
          volumes: volumes.map(({ volume }) => volume),
          reason,
          ...requestOptionsFor(volumes),
        },
        timeoutMs: longTimeoutMs,
      }),
  });
}
