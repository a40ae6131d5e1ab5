import * as z from 'zod';
import { parseJson } from '../../../../base/parseJson.ts';
import type { Store } from '../../../store/store.ts';
import type { NamedBackup } from '../../facts/clusterAccess.ts';

const optionsSchema = z.object({ backup: z.string() });

/** Implements `ClusterApi.readNamedBackups` for the cluster `ownKey`. Recoveries and drills consist of such steps too. */
export async function readNamedBackups(
  { approvalRequests, runs }: Pick<Store, 'approvalRequests' | 'runs'>,
  ownKey: string,
): Promise<NamedBackup[]> {
  const [requests, steps] = await Promise.all([
    approvalRequests.listOpen(),
    runs.listUnfinishedSteps(['restore', 'test_restore']),
  ]);
  const named: NamedBackup[] = [];
  for (const { id, action, target, cluster } of requests)
    if (action === 'restore' && target !== null)
      named.push({ volume: target.name, by: cluster === ownKey ? { request: id } : null });
  for (const { run_uuid: run, options_json: options, cluster } of steps) {
    const volume = optionsSchema.safeParse(parseJson(options ?? 'null')).data?.backup;
    if (volume !== undefined) named.push({ volume, by: cluster === ownKey ? { run } : null });
  }
  return named;
}
