import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../pve/api/reader.ts';
import { type LogReach, needsCaAge, type TaskFacts } from './observeVmids.ts';
import type { VmidLedger } from './vmidLedger.ts';

/** Adds the age of the cluster's CA to the starts of its logs, if that can decide anything. Rejects with `HttpFailure`. */
export async function readLogReach(
  api: PveSource,
  node: string,
  ledger: VmidLedger,
  tasks: TaskFacts,
  reach: Omit<LogReach, 'caValidFromSeconds'>,
): Promise<LogReach> {
  const certificates = needsCaAge(ledger, tasks, reach.startsSeconds)
    ? await pveApi.certificates.read(api, { node })
    : null;
  return { ...reach, caValidFromSeconds: certificates?.ca?.notbefore ?? null };
}
