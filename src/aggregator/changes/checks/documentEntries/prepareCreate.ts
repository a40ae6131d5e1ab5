import { guestLabel } from '../../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { nodePath } from '../../../../pve/api/paths.ts';
import type { PveParams } from '../../../../pve/pveClient.ts';
import type { PreparedCall } from '../../execution/guestCalls/preparedCall.ts';
import { resizeCalls } from '../../execution/guestCalls/resizeCalls.ts';
import { type ClusterFacts, hasArmCpu } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { newVmidFindings } from '../feasibility/newVmidFindings.ts';
import { outageFindings } from '../feasibility/outageFindings.ts';
import { reusedVmidFindings } from '../feasibility/reusedVmidFindings.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { duplicateDeviceFindings } from '../settings/duplicateDevices.ts';
import { changesOf, guestChanges, guestSize } from '../settings/guestChanges.ts';
import {
  createLxcParams,
  createQemuParams,
  desiredDisks,
  desiredRoot,
  isClone,
  isSettingKey,
} from '../settings/guestParams.ts';
import { desiredName, redactedOptions, toRedactedFinding } from '../settings/optionChanges.ts';
import { blockedChange, type PreparedChange } from '../settings/preparedChange.ts';
import { bridgeFindings } from './bridgeFindings.ts';
import type { PlanBudgets } from './budgets.ts';
import { configFindings } from './checkSettings.ts';
import { cloudInitFindings, snippetFindings } from './cloudInitFindings.ts';
import { newDiskFindings } from './diskFindings.ts';
import { newHardwareFindings } from './hardwareFindings.ts';
import { nodeFindings } from './nodeFindings.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { prepareClone } from './prepareClone.ts';
import { fileFindings } from './storageFindings.ts';

/** Plans the creation of a VM or container. */

/** Checks a creation and prepares its calls. Rejects with `HttpFailure` when the cluster cannot be read. */
export async function prepareCreate(
  diff: ParsedDiff,
  probe: ClusterProbe,
  budgets: PlanBudgets,
  warnPlaintextPassword: boolean,
): Promise<PreparedChange> {
  const facts = await probe.facts();
  const { kind, payload } = diff;
  const { vmid, node } = payload;
  const name = desiredName(diff);
  const findings: CheckResult[] = [];
  const existingGuest = facts.guests.get(vmid);
  if (existingGuest !== undefined)
    findings.push(
      blocked(
        'vmid_taken',
        planFindingMessages.vmidTaken({
          vmid,
          name: existingGuest.name ?? planFindingMessages.unnamedGuest(),
          node: existingGuest.node ?? planFindingMessages.unknownNode(),
        }),
        'vmid',
      ),
    );
  else
    findings.push(
      ...(await newVmidFindings(probe, vmid, planFindingMessages.vmidTakenByHiddenGuest({ vmid }))),
    );
  if (findings.length === 0) findings.push(...reusedVmidFindings(vmid, await probe.backedUpVmids()));
  findings.push(
    ...nodeFindings(facts, node, true).filter(
      ({ code }) => code !== 'maintenance_unknown' || !probe.api.onlyMyGuests,
    ),
    ...(await outageFindings(probe, node)),
  );
  if (name === null)
    findings.push(
      blocked('name_missing', planFindingMessages.nameMissing(), kind === 'lxc' ? 'hostname' : 'name'),
    );
  if (findings.some(({ verdict }) => verdict === 'blocked'))
    return blockedChange(findings, creationFingerprint(existingGuest?.name ?? null, ''), name, node);

  findings.push(...cloudInitFindings(kind, payload, warnPlaintextPassword));
  const root = kind === 'lxc' && !isClone(payload) ? desiredRoot(payload) : null;
  const context = { probe, facts, storage: budgets.storage };
  if (!isClone(payload))
    for (const disk of [...(root === null ? [] : [root]), ...desiredDisks(kind, payload)])
      findings.push(...(await newDiskFindings(diff, disk, context)));
  if (payload.iso !== undefined)
    findings.push(...(await fileFindings(probe, facts, node, payload.iso, 'iso', 'iso')));
  findings.push(...(await bridgeFindings(diff, node, probe)), ...(await snippetFindings(diff, node, probe)));
  const memory = payload.memory_mib ?? payload.memory;
  if (memory !== undefined) findings.push(...(await budgets.memory.add(probe, node, memory)));

  if (isClone(payload)) {
    const { templateDigest, ...clone } = await prepareClone(diff, probe, budgets);
    return {
      ...clone,
      findings: [...findings, ...clone.findings],
      ha: [],
      isNoOp: false,
      name,
      node,
      fingerprint: creationFingerprint(null, templateDigest),
    };
  }
  if (kind === 'lxc') {
    if (payload.ostemplate === undefined)
      findings.push(blocked('ostemplate_missing', planFindingMessages.osTemplateMissing(), 'ostemplate'));
    else
      findings.push(...(await fileFindings(probe, facts, node, payload.ostemplate, 'vztmpl', 'ostemplate')));
    const hasRoot = root !== null || desiredDisks(kind, payload).some(({ key }) => key === 'rootfs');
    if (!hasRoot && desiredDisks(kind, payload).length > 0)
      findings.push(blocked('rootfs_missing', planFindingMessages.rootVolumeMissing(), 'disk_gb'));
    // Without an explicit root volume, Proxmox creates one of 4 GiB, by default on `local`.
    const size = hasRoot ? null : defaultRootGib;
    if (payload.storage !== undefined || !hasRoot)
      findings.push(
        ...(await budgets.storage.add(probe, node, payload.storage ?? 'local', 'rootdir', size, 'storage')),
      );
    if (payload.password !== undefined && warnPlaintextPassword)
      findings.push(
        warning(
          'plaintext_password_warning',
          planFindingMessages.plainTextRootPassword.finding(),
          'password',
        ),
      );
  }
  const { params, config, findings: hardwareIssues } = predictNewGuest(diff, facts);
  const owner = guestLabel({ kind, vmid, name });
  findings.push(
    ...hardwareIssues,
    ...(await configFindings(diff, {}, { params, cleared: [], config }, { owner, node, probe, budgets })),
  );
  // An imported disk has the size of its image at first.
  const { resized, config: sized } = guestChanges(diff, {});
  const imported = Object.fromEntries([...resized.keys()].map((key) => [key, sized[key] ?? '']));
  return {
    findings,
    changes: changesOf({ ...params, ...imported }),
    ha: [],
    calls: [...creationCalls(diff, params), ...resizeCalls({ node, kind, vmid }, resized)],
    size: guestSize(kind, params),
    plannedConfig: { ...config, ...imported },
    isNoOp: false,
    name,
    node,
    fingerprint: creationFingerprint(null, ''),
  };
}

const defaultRootGib = 4;

/** Returns the parameters and the configuration of a guest that is not a clone, and the problems of its hardware. */
export function predictNewGuest(
  diff: ParsedDiff,
  facts: ClusterFacts,
): { params: PveParams; config: Record<string, string>; findings: CheckResult[] } {
  const { kind, payload } = diff;
  const isArm = hasArmCpu(facts, payload.node);
  const params = kind === 'lxc' ? createLxcParams(diff) : createQemuParams(diff, isArm);
  const config = Object.fromEntries(
    Object.entries(params).flatMap(([key, value]) => (isSettingKey(kind, key) ? [[key, String(value)]] : [])),
  );
  if (kind === 'lxc') config.rootfs ??= `${payload.storage ?? 'local'}:${defaultRootGib}`;
  const findings = [
    ...duplicateDeviceFindings(kind, params),
    ...newHardwareFindings(diff, params, isArm),
    ...redactedOptions(diff, {}).map(toRedactedFinding),
  ];
  return { params, config, findings };
}

/**
 * Some settings need a second call. Proxmox checks the privilege for tags before a new guest has joined its pool,
 * replaces the `ostype` of a new container with the one that it detects, and generates no UUID if it gets `smbios1`.
 * An OCI image, which is a plain archive, replaces the requested variables, command and console mode with its own.
 */
function creationCalls({ kind, payload: { node, vmid } }: ParsedDiff, params: PveParams): PreparedCall[] {
  const path = `${nodePath(node)}/${kind}`;
  const { tags, smbios1, ...others } = params;
  const hasLateTags = tags !== undefined && params.pool !== undefined;
  const imageKeys = String(params.ostemplate).endsWith('.tar') ? ['env', 'entrypoint', 'cmode'] : [];
  const late = {
    ...Object.fromEntries(Object.entries(params).filter(([key]) => imageKeys.includes(key))),
    ...(hasLateTags && { tags }),
    ...(smbios1 !== undefined && { smbios1 }),
    ...(kind === 'lxc' && params.ostype !== undefined && { ostype: params.ostype }),
  };
  const creation = {
    method: 'POST',
    path,
    params: hasLateTags || tags === undefined ? others : { ...others, tags },
  } as const;
  return Object.keys(late).length === 0
    ? [creation]
    : [creation, { method: 'PUT', path: `${path}/${vmid}/config`, params: late }];
}

/** Returns the fingerprint of a creation. The JSON keys are part of stored plan fingerprints and must not change. */
function creationFingerprint(existingName: string | null, templateDigest: string): string {
  return JSON.stringify({ takenBy: existingName, templateDigest });
}
