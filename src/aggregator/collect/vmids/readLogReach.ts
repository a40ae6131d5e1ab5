import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveSource } from '../../../pve/api/reader.ts';
import { type LogReach, needsCaAge, type TaskFacts } from './observeVmids.ts';
import type { VmidLedger } from './vmidLedger.ts';

/**
 * Adds the cluster's CA to the starts of its logs, if that can decide anything. Rejects with `HttpFailure`.
 *
 * @param isStored whether the result is stored, so that the CA's subject can decide later.
 */
export async function readLogReach(
  api: PveSource,
  node: string,
  ledger: VmidLedger,
  tasks: TaskFacts,
  reach: Omit<LogReach, 'caValidFromSeconds'>,
  isStored = false,
): Promise<LogReach> {
  const read = () => pveApi.certificates.read(api, { node });
  if (needsCaAge(ledger, tasks, reach.startsSeconds)) {
    const { ca } = await read();
    return { ...reach, caValidFromSeconds: ca?.notbefore ?? null, caSubject: ca?.subject ?? undefined };
  }
  const certificates = isStored && ledger.caSubject === undefined ? await orNull(read()) : null;
  return { ...reach, caValidFromSeconds: null, caSubject: certificates?.ca?.subject ?? undefined };
}
