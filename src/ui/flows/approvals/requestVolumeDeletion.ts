import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { requestPreviewSchema } from '../../../contract/intent/approvalRequest.ts';
import { intentRoutes } from '../../../contract/intent/intentRoutes.ts';
import type { ReclaimableSpace } from '../../../contract/intent/reclaimableSpace.ts';
import { maxRequestVolumes } from '../../../contract/intent/reclaimableSpace.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { volumeMessages as messages } from '../../text/volumeMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess } from '../operations/clusterAccess.ts';
import { submitDraft } from './submitRequest.ts';

/** Requests the deletion of the listed volumes. Resolves to `false` if the user cancels. */
export async function requestVolumeDeletion(
  context: FlowContext,
  clusterId: string,
  { storage, node, volumes }: ReclaimableSpace,
  title: string,
): Promise<boolean> {
  if (volumes.length > maxRequestVolumes)
    throw new UserFacingError(messages.tooMany({ max: maxRequestVolumes }));
  const access = await checkClusterAccess(context, clusterId, messages.operation(), 'delete_volumes');
  if (access === null) return false;
  const { cluster } = access;
  return submitDraft(context, access, title, {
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
          ...(volumes.some(({ category }) => category === 'old_backup') && { old_backups: true }),
        },
        timeoutMs: longTimeoutMs,
      }),
  });
}
