import {
  type allRequestActions,
  requestComparisonSchema,
} from '../../../src/contract/intent/approvalRequest.ts';
import type { IntentDiff, IntentOp } from '../../../src/contract/intent/diff.ts';
import { planReplySchema } from '../../../src/contract/intent/plan.ts';
import type { Finding, FindingRank } from '../../../src/contract/operate/finding.ts';
import { operationRoutes } from '../../../src/contract/operate/operationRoutes.ts';
import type { OperationName } from '../../../src/contract/operate/operations.ts';
import { parseResponse } from '../../support/parseResponse.ts';
import type { ChangeRequest, ServiceClient } from './proxmoxCallCases.ts';

/** Reads the findings that a user would see before a change. */

type ChangeName = OperationName | IntentOp | `approved ${(typeof allRequestActions)[number]}`;

/** The rank of the mildest preview of each change. It is `information` for all others. */
const ordinaryRanks: Readonly<Partial<Record<ChangeName, FindingRank>>> = {
  delete: 'loses_data',
  delete_snapshot: 'loses_data',
  remove_replication: 'loses_data',
  repair_replication: 'loses_data',
  'approved destroy': 'loses_data',
  'approved rollback': 'loses_data',
  'approved restore': 'loses_data',
  'approved remove_replication': 'loses_data',
  'approved repair_replication': 'loses_data',
  'approved delete_volumes': 'loses_data',
  'approved delete_copies': 'loses_data',
  configure: 'outage',
  shutdown: 'outage',
  stop: 'outage',
  reboot: 'outage',
  reset: 'outage',
  suspend: 'outage',
  relocate_with_ha: 'outage',
  reboot_node: 'outage',
  shut_down_node: 'outage',
  remove_from_ha: 'weakens_protection',
  disarm_ha: 'weakens_protection',
  delete_ha_group: 'weakens_protection',
  delete_ha_rule: 'weakens_protection',
  disable_replication: 'weakens_protection',
  remove_from_backup_job: 'weakens_protection',
  'approved set_retention': 'later',
};

/** Returns the rank that the mildest preview of a change must have. */
export function ordinaryRank(name: string): FindingRank {
  return ordinaryRanks[name as ChangeName] ?? 'information';
}

interface Body {
  readonly cluster?: string;
  readonly steps?: readonly { readonly verb: string; readonly vmid?: number }[];
  readonly diffs?: readonly IntentDiff[];
  readonly action?: string;
}

/** Returns the findings of each change in a request. A step that depends on an earlier one is left out. */
export async function readPreviews(
  service: ServiceClient,
  { person, route, body }: ChangeRequest,
): Promise<[name: string, findings: readonly Finding[], vmid?: number | undefined][]> {
  const { cluster = 'lab', steps, diffs, action = 'destroy' }: Body = body;
  if (steps !== undefined) {
    const reply = await service.request(person, 'POST', operationRoutes.check.path, { cluster, steps });
    return parseResponse(operationRoutes.check.reply, reply.body).results.flatMap((result, index) =>
      result.verdict === 'ready'
        ? [[steps[index]?.verb ?? '', result.ranked_findings ?? [], steps[index]?.vmid]]
        : [],
    );
  }
  if (diffs !== undefined) {
    const reply = await service.request(person, 'POST', '/intent/plan', { cluster, diffs });
    return parseResponse(planReplySchema, reply.body).verdicts.map(({ op, ranked_findings = [] }) => [
      op,
      ranked_findings,
    ]);
  }
  if (!route.endsWith('/execute')) return [];
  const reply = await service.request(person, 'GET', route.replace(/execute$/, 'comparison'));
  return [[`approved ${action}`, parseResponse(requestComparisonSchema, reply.body).ranked_findings ?? []]];
}
