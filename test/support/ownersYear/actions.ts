import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { groupBy } from '../../../src/base/groupBy.ts';
import type { ApprovalRequest } from '../../../src/contract/intent/approvalRequest.ts';
import { documentToDiffs } from '../../../src/contract/intent/intentDocument.ts';
import type { JobChange } from '../../../src/contract/intent/jobChange.ts';
import { planReplySchema } from '../../../src/contract/intent/plan.ts';
import { toWireStep } from '../../../src/contract/operate/operationRoutes.ts';
import type { GuestChoices, RecoveryChoices, RecoveryPlan } from '../../../src/contract/operate/recovery.ts';
import { parseWire } from '../../../src/contract/wireNames.ts';
import { parseIntent } from '../../../src/ui/documents/parseIntent.ts';
import { targetOf } from '../../../src/ui/flows/approvals/requestExecution.ts';
import { retentionStep } from '../../../src/ui/operations/jobChanges.ts';
import { planWarnings } from '../../../src/ui/plans/planDiagnostics.ts';
import { finishDeletion, listReclaimable, requestsPath } from '../alarmLifecycle/freeSpace.ts';
import { finishRun, operate } from '../alarmLifecycle/operate.ts';
import { previewRetention } from '../alarmLifecycle/retention.ts';
import { finishRecovery, planFor, startPlan } from '../recovery/recover.ts';
import { type OwnedSite, Refusal } from './ownedSite.ts';
import { grantPrivileges, insist, requireSuccess } from './rights.ts';

/** The tasks that the owner does in Proxbox. They use only its routes. */

/** A request checks the storage again for each volume, which would take most of the test's time. */
const maxRequestVolumes = 8;
/** How many backups of each guest the owner keeps when thinning. */
export const keptByThinning = 2;

/**
 * Deletes whatever Free Space offers, or else thins out old backups: the first volumes through a request, and the others
 * with their commands for `root`.
 */
export function freeSpace(
  site: OwnedSite,
  cluster: string,
  storage: string,
  node: string | null,
): Promise<void> {
  return insist(site, cluster, async () => {
    const listWithAccess = async (thin?: string) => {
      const first = await listReclaimable(site, storage, node, cluster, thin);
      return (await grantPrivileges(site, cluster, first.notes.join(' ')))
        ? listReclaimable(site, storage, node, cluster, thin)
        : first;
    };
    let list = await listWithAccess();
    const isThinning = list.volumes.length === 0 && list.has_guest_backups === true;
    if (isThinning) {
      list = await listWithAccess(`keep-last=${keptByThinning}`);
      for (const { volume } of list.volumes) site.story.add('thinned', volume);
    }
    const offered = list.volumes;
    const reasons = [...new Set(list.kept.map(({ code }) => code))].join(', ');
    site.story.add(
      'action',
      `Free Space offers ${list.volumes.length} volumes on ${storage}, and keeps ${list.kept.length}${reasons && ` (${reasons})`}.`,
    );
    const forRoot = offered.filter(
      ({ missing_privilege: privilege }, index) => privilege !== null || index >= maxRequestVolumes,
    );
    // The older backups of a guest have no command, and wait for the next visit.
    const commanded = forRoot.filter(({ command }) => command !== null);
    for (const [host, rows] of groupBy(commanded, (row) => row.node))
      await site.runAsRoot(cluster, rows.map(({ command }) => command).join('\n'), host);
    const volumes = offered.filter((row) => !forRoot.includes(row)).map(({ volume }) => volume);
    if (volumes.length === 0) return;
    await approve(
      site,
      await site.request('POST', `${requestsPath}/volumes`, {
        cluster,
        storage,
        node: list.node,
        volumes,
        old_backups: isThinning,
      }),
    );
  });
}

/** Changes a job as `proxbox set-retention` does, and approves its request. */
export async function changeJob(site: OwnedSite, cluster: string, change: JobChange): Promise<void> {
  const preview = await protectAsAdvised(site, cluster, change);
  site.story.add('action', preview.notes.join(' '));
  if (preview.needs_approval)
    return approve(site, await site.request('POST', `${requestsPath}/retention`, { cluster, change }));
  requireSuccess(await operate(site, [toWireStep(retentionStep(preview))], cluster));
}

/** Protects other guests' backups for as long as a refusal advises that for another VMID. Returns the last preview. */
async function protectAsAdvised(site: OwnedSite, cluster: string, change: JobChange) {
  const tried = new Set<number>();
  for (;;) {
    const preview = await previewRetention(site, change, cluster);
    const { blocker, storage } = preview;
    const vmid = Number(/(?:VM|CT) (\d+)/.exec(blocker?.message ?? '')?.[1]);
    if (blocker?.code !== 'other_guest_backups' || tried.has(vmid)) return preview;
    tried.add(vmid);
    site.story.add('action', `proxbox protect-backups ${vmid} --storage ${storage}`);
    const steps = [{ verb: 'protect_backups', vmid, options: { storage } }];
    await insist(site, cluster, async () => requireSuccess(await operate(site, steps, cluster)));
  }
}

/** Approves and executes a request. */
export async function approve(site: OwnedSite, request: ApprovalRequest): Promise<void> {
  const { id, cluster, action, name } = request;
  const subject = targetOf(request);
  site.story.add('action', `Approves the request to ${action} (${name}).`);
  for (const step of ['approve', 'execute'])
    await insist(site, cluster ?? '', () => site.request('POST', `${requestsPath}/${id}/${step}`, subject));
  const { state, error } = await finishDeletion(site, request);
  if (state !== 'succeeded') site.story.add('action', `The request is ${state}. ${error ?? ''}`);
}

/** Runs the recovery as it is proposed, and again if a guest lacks something that a further right would give it. */
export function recoverGuests(site: OwnedSite, choices: RecoveryChoices): Promise<void> {
  return insist(site, choices.target, async () => {
    const plan = await planWithDecisions(site, choices);
    const findings = [...plan.blockers, ...plan.guests.flatMap((guest) => guest.findings)];
    const texts = [...new Set(findings.map(({ code, message }) => `${message} (${code})`)), ...plan.warnings];
    if (plan.blockers.length > 0 || !plan.guests.some(({ status }) => status === 'ready'))
      throw new Refusal([plan.summary, ...texts].join(' '));
    const { summary, guests, state } = await finishRecovery(site, await startPlan(site, plan));
    const moves = guests.map(
      ({ vmid, name, new_vmid: newVmid, status }) => `${vmid} (${name}) as ${newVmid}: ${status}`,
    );
    site.story.add('action', `${summary} ${moves.join(', ')}.`);
    if (state !== 'succeeded')
      throw new Refusal([...new Set(guests.flatMap(({ messages }) => messages))].join(' '));
  });
}

/** The owner leaves out the guests that may have been deleted. If surviving disks block all others, the owner chooses their backups. */
async function planWithDecisions(site: OwnedSite, choices: RecoveryChoices): Promise<RecoveryPlan> {
  const plan = await planFor(site, choices);
  const isStuck = choices.source_node === undefined && plan.guests.every(({ status }) => status !== 'ready');
  const guests = plan.guests.flatMap(({ vmid, key, findings, backup }): GuestChoices[] => {
    const has = (name: string) => findings.some(({ code }) => code === name);
    const guest = { vmid, ...(key != null && { key }) };
    if (choices.guests?.some((decided) => decided.vmid === vmid && (decided.key ?? key) === key)) return [];
    if (has('may_be_deleted')) return [{ ...guest, skip: true }];
    return isStuck && has('disks_survive') && backup ? [{ ...guest, backup }] : [];
  });
  if (guests.length === 0) return plan;
  site.story.add('action', `Decides: ${JSON.stringify(guests)}`);
  // Leaving one guest out can reveal another.
  return planWithDecisions(site, { ...choices, guests: [...(choices.guests ?? []), ...guests] });
}

/** Applies a document as `proxbox apply --yes --fail-on-warning` does. */
export function applyDocument(site: OwnedSite, text: string): Promise<void> {
  const { document, findings } = parseIntent(text, 'yaml');
  if (document === null) throw new Error(`The export is invalid: ${JSON.stringify(findings)}`);
  const { cluster } = document;
  const diffs = documentToDiffs(document);
  return insist(site, cluster, async () => {
    const reply = await site.request('POST', '/intent/plan', { cluster, diffs });
    const plan = parseWire(planReplySchema, reply).data ?? assert.fail('invalid plan');
    const blocked = plan.verdicts
      .filter(({ verdict }) => verdict === 'blocked')
      .flatMap((verdict) => verdict.findings);
    const obstacles = [...plan.blockers, ...blocked, ...planWarnings(plan)];
    if (obstacles.length > 0)
      throw new Refusal(obstacles.map(({ code, message }) => `${message} (${code})`).join(' '));
    const body = { run_uuid: randomUUID(), diffs, plan_hash: plan.plan_hash };
    await site.request('POST', `/intent/apply?cluster=${cluster}&wait=false`, body);
    const run = await finishRun(site, () => site.request('GET', `/intent/runs/${body.run_uuid}`));
    requireSuccess(run);
    site.story.add('action', [...new Set(run.results.map(({ message }) => message))].join(' '));
  });
}
