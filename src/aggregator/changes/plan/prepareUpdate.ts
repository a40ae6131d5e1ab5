import type { ReadDiff } from '../../../contract/intent/diff.ts';
import type { PlanChange, PlanFinding } from '../../../contract/intent/plan.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { PveGuestStatus } from '../../../pve/guestDetail.ts';
import { parsePropertyString } from '../../../pve/propertyString.ts';
import type { PveParams } from '../../../pve/pveClient.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import { withBootDisk } from '../guest/bootDisk.ts';
import { isNicKey } from '../guest/deviceRules.ts';
import { gib } from '../guest/devices.ts';
import { growCalls } from '../guest/growDisks.ts';
import { guestChanges, readable } from '../guest/guestChanges.ts';
import { desiredDisks } from '../guest/guestParams.ts';
import { inGuestTerms } from '../guest/netBoxFields.ts';
import { needsGuestOff } from '../guest/offlineKeys.ts';
import { type PreparedChange, blockedChange } from '../guest/preparedChange.ts';
import { guestPath } from '../intentCluster.ts';
import { blocked, warning } from '../preflight/findings.ts';
import { haConsequencesOfUpdate } from '../preflight/haConsequences.ts';
import type { ClusterFacts, GuestFacts } from '../probe/clusterFacts.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import type { GuestState } from '../probe/guestState.ts';
import { bridgeFindings } from './bridgeFindings.ts';
import { cloudInitFindings, driveFindings, snippetFindings } from './cloudInitFindings.ts';
import { newDiskFindings } from './diskFindings.ts';
import type { PlanLedgers } from './ledgers.ts';
import { nodeFindings, processorFindings } from './nodeFindings.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { replicationFindings } from './replicationFindings.ts';
import { sideEffectFindings } from './sideEffectFindings.ts';
import { existingSettingFindings } from './standingSettings.ts';
import { tagFindings } from './tagFindings.ts';

/** Plans the update of an existing guest. */

/** Finds the guest of a change, or returns a finding when it is missing or has another type or node. */
export function findGuest(
  diff: ReadDiff,
  facts: ClusterFacts,
): { readonly guest: GuestFacts; readonly node: string } | PlanFinding {
  const { vmid, node } = diff.payload;
  const guest = facts.guests.get(vmid);
  if (guest === undefined)
    return blocked('guest_missing', planFindingMessages.guestMissing({ vmid }), 'vmid');
  if (guest.kind !== diff.kind)
    return blocked(
      'guest_kind',
      (guest.kind === 'lxc' ? changeServiceMessages.guestIsContainer : changeServiceMessages.guestIsVm)({
        vmid,
      }),
      'kind',
      guest.kind,
    );
  if (guest.node !== node)
    return blocked(
      'toctou_mismatch',
      planFindingMessages.wrongNode({ vmid, actual: guest.node ?? planFindingMessages.unknownNode(), node }),
      'node',
      guest.node,
    );
  return { guest, node };
}

/** Checks an update and prepares its calls. It never stops a running guest. */
export async function prepareUpdate(
  requested: ReadDiff,
  probe: ClusterProbe,
  ledgers: PlanLedgers,
  warnPlainPassword: boolean,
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
    const why = error instanceof HttpFailure ? error.message : changeServiceMessages.unexpectedError();
    return blockedChange(
      [
        ...findings,
        blocked('guest_unreadable', planFindingMessages.configUnreadable({ vmid: payload.vmid, error: why })),
      ],
      'unreadable',
      guest.name,
      node,
    );
  }
  const own = inGuestTerms(requested, state.next, guest.cpus);
  findings.push(...own.findings);
  const diff = withBootDisk(own.diff, state.next);
  if (diff === null)
    findings.push(
      blocked('disk_unclear', planFindingMessages.diskAmbiguous({ vmid: payload.vmid }), 'disk_gb'),
    );
  const settled = diff ?? { ...own.diff, payload: { ...own.diff.payload, disk_gb: undefined } };
  findings.push(
    ...(await bridgeFindings(settled, node, probe)),
    ...(await snippetFindings(settled, node, probe)),
  );
  const lock = state.live.lock ?? guest.lock;
  if (lock !== null && lock !== undefined)
    findings.push(blocked('guest_locked', planFindingMessages.guestLocked({ vmid: payload.vmid, lock })));
  if (guest.template)
    findings.push(warning('guest_is_template', planFindingMessages.updatesTemplate({ vmid: payload.vmid })));
  findings.push(...cloudInitFindings(kind, payload, warnPlainPassword));
  const { changes, params, cleared, grown, findings: deviceFindings } = guestChanges(settled, state.next);
  const waiting = waitingFor(settled, state);
  findings.push(...deviceFindings);
  const context = { probe, facts, storage: ledgers.storage };
  const added = desiredDisks(kind, settled.payload).filter(({ key }) => state.next[key] === undefined);
  for (const disk of added) findings.push(...(await newDiskFindings(settled, disk, context)));
  findings.push(
    ...(await replicationFindings({ vmid: payload.vmid, node }, added, context)),
    ...(await tagFindings(state.live.tags, cleared.includes('tags') ? '' : params.tags, probe)),
  );
  for (const [key, sizeGib] of grown) {
    const { head, pairs } = parsePropertyString(state.next[key] ?? '');
    const more = sizeGib - (gib(pairs.get('size')) ?? 0);
    const content = kind === 'lxc' ? 'rootdir' : 'images';
    findings.push(...ledgers.storage.add(facts, node, head?.split(':', 1)[0] ?? '', content, more, 'disks'));
  }
  if (grown.size > 0 && guest.template)
    findings.push(blocked('template_disk_fixed', planFindingMessages.templateDiskFixed(), 'disks'));
  const offlineKeys = [...Object.keys(params), ...cleared].filter((key) =>
    needsGuestOff(kind, key, state.live),
  );
  // The resource list can be 10s old and miss a recent start, so read the status from the guest itself.
  const needsStatus = offlineKeys.length > 0 || changes.some(({ key }) => key === 'memory');
  const readStatus = () => statusNow(probe, node, kind, payload.vmid);
  const status = needsStatus ? ((await readStatus())?.status ?? null) : null;
  const isOff = status === 'stopped';
  // A running guest's memory is already counted in the node's usage.
  const memory = changes.find(({ key }) => key === 'memory')?.after ?? null;
  if (isOff && memory !== null) findings.push(...ledgers.memory.add(facts, node, Number(memory)));
  findings.push(
    ...driveFindings(settled, { ...state.next, ...params }),
    ...(kind === 'qemu' && params.cores !== undefined
      ? processorFindings(facts, node, { ...state.next, ...params })
      : []),
  );
  findings.push(
    ...existingSettingFindings(kind, planFindingMessages.guest({ vmid: payload.vmid }), state.next, params),
  );
  if (!isOff && offlineKeys.length > 0)
    findings.push(
      blocked(
        'update_requires_vm_stop',
        planFindingMessages.requiresStop({
          keys: offlineKeys.join(', '),
          status: status ?? changeServiceMessages.unknownState(),
        }),
      ),
    );
  if (waiting.length > 0)
    findings.push(
      warning(
        'waits_for_restart',
        planFindingMessages.alreadyPending({ keys: waiting.join(', '), count: waiting.length }),
      ),
    );
  findings.push(...(await sideEffectFindings({ kind, state, params, cleared, readStatus })));
  const ha = haConsequencesOfUpdate(kind, payload.vmid, facts.ha);
  if (ha === null) findings.push(warning('ha_unknown', planFindingMessages.haMembershipUnknown()));
  const replacedNics = Object.entries(state.live).filter(([key]) => isNicKey(key) && key in params);
  const digest: PveParams = state.digest === null ? {} : { digest: state.digest };
  return {
    findings,
    changes: changes.map((change) => withPending(change, state)),
    ha: ha ?? [],
    calls: [
      ...(Object.keys(params).length + cleared.length === 0
        ? []
        : // The digest makes Proxmox reject the update after a concurrent change.
          [
            {
              method: 'PUT' as const,
              path: `${guestPath(node, kind, payload.vmid)}/config`,
              params: { ...params, ...digest },
              ...(replacedNics.length === 0 ? {} : { standing: Object.fromEntries(replacedNics) }),
              ...(cleared.length === 0 ? {} : { cleared }),
            },
          ]),
      ...growCalls({ node, kind, vmid: payload.vmid }, grown, state.next),
    ],
    settled,
    isNoChange: changes.length === 0 && !findings.some(({ verdict }) => verdict === 'blocked'),
    name: state.live.name ?? state.live.hostname ?? guest.name,
    node,
    seen: JSON.stringify({
      config: state.digest ?? state.next,
      off: needsStatus ? isOff : null,
      lock: lock ?? null,
      node,
    }),
  };
}

/** Returns the desired settings that are already saved as pending. */
function waitingFor(diff: ReadDiff, { live, next }: GuestState): string[] {
  const missing = new Set(guestChanges(diff, next).changes.map(({ key }) => key));
  return guestChanges(diff, live)
    .changes.map(({ key }) => key)
    .filter((key) => !missing.has(key));
}

/** Shows the active value as well when the replaced value was only pending. */
function withPending(change: PlanChange, { live, next }: GuestState): PlanChange {
  const { key, before } = change;
  if (live[key] === next[key]) return change;
  const now = readable(key, live[key] ?? null) ?? changeServiceMessages.notSet();
  return {
    ...change,
    before: planFindingMessages.pendingValue({
      current: now,
      pending: before ?? changeServiceMessages.notSet(),
    }),
  };
}

/** Reads a guest's status; `null` when the request fails. */
async function statusNow(
  probe: ClusterProbe,
  node: string,
  kind: 'qemu' | 'lxc',
  vmid: number,
): Promise<PveGuestStatus | null> {
  try {
    return await probe.guestStatus(node, kind, vmid);
  } catch (error) {
    if (error instanceof HttpFailure) return null;
    throw error;
  }
}
