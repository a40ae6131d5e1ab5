import { parseDisk } from '../../../../base/guestDisk.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { PlanChange } from '../../../../contract/intent/plan.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { DesiredDevice } from '../../execution/guestCalls/devices.ts';
import { resolveTagEdits } from '../../execution/guestCalls/tags.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { ClusterFacts, GuestFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { GuestState } from '../../facts/cluster/guestState.ts';
import { isBeingBuilt } from '../../facts/cluster/guestState.ts';
import { haConsequencesOfUpdate } from '../feasibility/haConsequences.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { effectsOfSettings } from '../guards/duplicates/runRules.ts';
import { effectFindings } from '../guards/guardEffects.ts';
import { withBootDisk } from '../settings/bootDisk.ts';
import { displayValue, guestSize } from '../settings/guestChanges.ts';
import { desiredDisks } from '../settings/guestParams.ts';
import { resolveNetBoxFields } from '../settings/netBoxFields.ts';
import { blockedChange, type PreparedChange } from '../settings/preparedChange.ts';
import { updateCalls } from '../settings/updateCalls.ts';
import { bridgeFindings } from './bridgeFindings.ts';
import type { PlanBudgets } from './budgets.ts';
import { checkEffects } from './checkEffects.ts';
import { checkUpdate } from './checkSettings.ts';
import { cloudInitFindings, snippetFindings } from './cloudInitFindings.ts';
import type { DiskContext } from './diskFindings.ts';
import { expectationFindings } from './expectationFindings.ts';
import { identityFindings } from './identityFindings.ts';
import { nodeFindings } from './nodeFindings.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
import { planFindingMessages } from './planFindingMessages.ts';

/** Plans the update of an existing guest. */

/** Finds the guest of a change, or returns a finding when it is missing or has another type or node. */
export function findGuest(
  diff: ParsedDiff,
  facts: ClusterFacts,
): { readonly guest: GuestFacts; readonly node: string } | CheckResult {
  const { vmid, node } = diff.payload;
  const guest = facts.guests.get(vmid);
  if (guest === undefined)
    return blocked('guest_missing', planFindingMessages.guestMissing({ vmid }), 'vmid');
  if (guest.kind !== diff.kind)
    return blocked(
      reasonCodes.guestTypeMismatch,
      (guest.kind === 'lxc' ? changeServiceMessages.guestIsContainer : changeServiceMessages.guestIsVm)({
        vmid,
      }),
      'kind',
      guest.kind,
    );
  if (guest.node !== node)
    return blocked(
      'toctou_mismatch',
      planFindingMessages.wrongNode({
        guest: guestLabel(guest),
        actual: guest.node ?? planFindingMessages.unknownNode(),
        node,
      }),
      'node',
      guest.node,
    );
  return { guest, node };
}

/** Checks an update and prepares its calls. It never stops a running guest. */
export async function prepareUpdate(
  requested: ParsedDiff,
  probe: ClusterProbe,
  budgets: PlanBudgets,
  warnPlaintextPassword: boolean,
): Promise<PreparedChange> {
  const facts = await probe.facts();
  const { kind, payload } = requested;
  const found = findGuest(requested, facts);
  if (!('guest' in found)) return blockedChange([found], found.code, null, payload.node);
  const { guest, node } = found;
  const findings = nodeFindings(facts, node, false);
  let state: GuestState;
  try {
    state = await probe.guestState(node, kind, payload.vmid);
  } catch (error) {
    const reason = error instanceof HttpFailure ? error.message : changeServiceMessages.unexpectedError();
    return blockedChange(
      [
        ...findings,
        blocked(
          'guest_unreadable',
          planFindingMessages.configUnreadable({ guest: guestLabel(guest), error: reason }),
        ),
      ],
      'unreadable',
      guest.name,
      node,
    );
  }
  const netBoxResolved = resolveNetBoxFields(
    resolveTagEdits(requested, state.next.tags ?? ''),
    state.next,
    guest.cpus,
  );
  findings.push(...netBoxResolved.findings);
  const diff = withBootDisk(netBoxResolved.diff, state.next);
  if (diff === null)
    findings.push(
      blocked(
        reasonCodes.diskAmbiguous,
        planFindingMessages.diskAmbiguous({ guest: guestLabel(guest) }),
        'disk_gb',
      ),
    );
  const resolvedDiff = diff ?? {
    ...netBoxResolved.diff,
    payload: { ...netBoxResolved.diff.payload, disk_gb: undefined },
  };
  findings.push(...(await bridgeFindings(resolvedDiff, node, probe, state.next)));
  const snippetIssues = await snippetFindings(resolvedDiff, node, probe);
  const update = await checkUpdate(resolvedDiff, state, { owner: guestLabel(guest), node, probe, budgets });
  const { changes, params, resized, config } = update;
  // A snippet that the guest already uses needs no warning that it could not be checked.
  findings.push(...snippetIssues.filter(({ verdict }) => verdict === 'blocked' || 'cicustom' in params));
  // A lock prevents only changes, but a guest that is still being built is not finished.
  const lock = changes.length > 0 || isBeingBuilt(state.live) ? (state.live.lock ?? guest.lock) : null;
  if (lock !== null)
    findings.push(
      blocked('guest_locked', planFindingMessages.guestLocked({ guest: guestLabel(guest), lock })),
    );
  // The guest list can miss a recent conversion.
  const isTemplate = guest.template || state.live.template === '1';
  if (isTemplate && changes.length > 0) {
    budgets.templateUpdates.set(payload.vmid, resolvedDiff);
    findings.push(
      warning('guest_is_template', planFindingMessages.updatesTemplate.finding({ guest: guestLabel(guest) })),
    );
  }
  findings.push(...cloudInitFindings(kind, payload, warnPlaintextPassword));
  findings.push(
    ...expectationFindings(requested, state.next, changes),
    ...identityFindings(resolvedDiff, state.next, config),
    ...update.findings,
  );
  const added = desiredDisks(kind, resolvedDiff.payload).filter(({ key }) => state.next[key] === undefined);
  findings.push(...(await replicationFindings({ vmid: payload.vmid, node }, added, { probe, facts })));
  for (const key of resized.keys())
    if (state.live[key] !== state.next[key])
      findings.push(
        blocked('disk_change_pending', optionFindingMessages.resizeWhilePending({ key }), 'disks'),
      );
  if (resized.size > 0 && isTemplate)
    findings.push(
      blocked(reasonCodes.templateDiskNotResizable, planFindingMessages.templateDiskNotResizable(), 'disks'),
    );
  const { status, needsStatus, findings: effects } = await checkEffects(resolvedDiff, state, update, probe);
  const isStopped = status === 'stopped';
  // A running guest's current memory is already counted in the node's usage, and a container's is only a limit.
  const countedMib = isStopped ? 0 : guestSize(kind, state.live).memoryBytes / 1024 ** 2;
  const addedMib = Number(params.memory ?? 0) - countedMib;
  if (addedMib > 0 && (isStopped || payload.allow_pending === true))
    findings.push(...(await budgets.memory.add(probe, node, addedMib)));
  const size = guestSize(kind, config);
  const isResized = !isTemplate && changes.some(({ key }) => ['memory', 'cores', 'sockets'].includes(key));
  const mayBeRunning = async () => (await probe.guestStatus(node, kind, guest.vmid)).status !== 'stopped';
  const guarded = await effectsOfSettings(state.next, config, mayBeRunning);
  findings.push(...effects, ...(await effectFindings(guarded, guest, probe)));
  const ha = haConsequencesOfUpdate(kind, payload.vmid, facts.ha);
  if (ha === null && !probe.api.onlyMyGuests)
    findings.push(warning('ha_unknown', planFindingMessages.haMembershipUnknown.finding()));
  return {
    findings,
    changes: changes.map((change) => withPending(change, state)),
    ha: ha ?? [],
    calls: updateCalls(resolvedDiff, update, state),
    resolvedDiff,
    plannedConfig: config,
    ...(isResized && { size }),
    isNoOp: changes.length === 0 && !findings.some(({ verdict }) => verdict === 'blocked'),
    name: state.live.name ?? state.live.hostname ?? guest.name,
    node,
    fingerprint: JSON.stringify({
      config: state.digest ?? state.next,
      off: needsStatus ? isStopped : null,
      lock,
      node,
    }),
  };
}

/** Adds the active value to a change's `before` text when the value being replaced was still pending. */
function withPending(change: PlanChange, { live, next }: GuestState): PlanChange {
  const { key, before } = change;
  if (live[key] === next[key]) return change;
  const current = displayValue(key, live[key] ?? null) ?? changeServiceMessages.notSet();
  return {
    ...change,
    before: planFindingMessages.pendingValue({
      current,
      pending: before ?? changeServiceMessages.notSet(),
    }),
  };
}

/**
 * Checks new disks of a replicated guest. Each must be on ZFS or shared storage, or be excluded from replication.
 * Rejects with `HttpFailure` when the replication jobs cannot be read.
 */
async function replicationFindings(
  { vmid, node }: { readonly vmid: number; readonly node: string },
  added: readonly DesiredDevice[],
  { probe, facts }: Pick<DiskContext, 'probe' | 'facts'>,
): Promise<CheckResult[]> {
  const unreplicable = added.flatMap(({ key, source, options }) => {
    if (source?.kind !== 'new' || !parseDisk(key, options).isReplicated) return [];
    const { storage } = source;
    const found = facts.storages.find(
      (candidate) => candidate.storage === storage && candidate.node === node,
    );
    return found === undefined || found.shared || found.type === 'zfspool' ? [] : [{ key, storage }];
  });
  if (unreplicable.length === 0 || !(await probe.replicatedVmids()).has(vmid)) return [];
  return unreplicable.map(({ key, storage }) =>
    blocked(
      'disk_not_replicable',
      planFindingMessages.notReplicable({
        disk: key,
        guest: guestLabel(facts.guests.get(vmid) ?? { vmid }),
        storage: String(storage),
      }),
      'disks',
    ),
  );
}
