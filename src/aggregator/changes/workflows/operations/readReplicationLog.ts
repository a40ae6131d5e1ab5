import { redactText } from '../../../../base/redact.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { ReplicationLog } from '../../../../contract/operate/replicationLog.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { findJob } from '../../checks/replication/guestJobs.ts';
import { replicationStepMessages as messages } from '../../checks/replication/replicationStepMessages.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { findGuest } from '../../facts/cluster/guestState.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';

const maxLines = 5_000;

/** Reads the log of a job's last run. Rejects with `HttpFailure`, or with a 404 if there is no such job. */
export async function readReplicationLog(
  api: ClusterApi,
  vmid: number,
  target: string,
): Promise<ReplicationLog> {
  const node = (await findGuest(api, vmid))?.node ?? null;
  const job = node === null ? undefined : await findJob(api, { node, vmid }, target);
  if (node === null || job === undefined)
    throw new ChangeRejectedError(
      404,
      'job_unknown',
      messages.noJob({ guest: guestLabel({ vmid }), target }),
    );
  const { rows } = await pveApi.replicationLog.read(api, { node, id: job.id, limit: maxLines });
  return {
    job: job.id,
    lines: rows.filter((line) => !line.startsWith('unable to open file')).map((line) => redactText(line)),
  };
}
