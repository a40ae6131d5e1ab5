import { isDiskKey, isVolumeKey } from '../../../../base/deviceKeys.ts';
import { holdsGuestData, isOnStorage, parseDisk, parseDisks, sizeGibOf } from '../../../../base/guestDisk.ts';
import { parsePropertyString } from '../../../../base/propertyString.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestKind } from '../../../../contract/intent/guestPayload.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import type { PlanChange } from '../../../../contract/intent/plan.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { firstVersionWith } from '../../../../contract/proxmoxVersions.ts';
import { guestPath } from '../../../../pve/api/paths.ts';
import { sourceOf } from '../../execution/guestCalls/devices.ts';
import type { ClusterFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { cloneSourceFindings } from '../feasibility/diskAccessFindings.ts';
import { machineFindings } from '../feasibility/machineFindings.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { keepsAddress } from '../guards/duplicates/addressRisks.ts';
import { withBootDisk } from '../settings/bootDisk.ts';
import { ipConfigOf } from '../settings/cloudInit.ts';
import { driveRemoval, misplacedCloudInitDrive, withoutDrive } from '../settings/cloudInitDrive.ts';
import { removedOptions } from '../settings/deviceResets.ts';
import {
  changesOf,
  displayValue,
  type GuestChanges,
  guestChanges,
  guestSize,
} from '../settings/guestChanges.ts';
import { desiredDisks, desiredNics } from '../settings/guestParams.ts';
import type { PreparedChange } from '../settings/preparedChange.ts';
import { toUpdate } from '../settings/toUpdate.ts';
import { updateCalls } from '../settings/updateCalls.ts';
import { inheritedBridgeFindings } from './bridgeFindings.ts';
import type { PlanBudgets } from './budgets.ts';
import { checkUpdate, type SettingsContext } from './checkSettings.ts';
import {
  type CloneCopy,
  cloneParams,
  copiedConfig,
  misplacedDiskFindings,
  onOtherStorage,
  planCopy,
} from './cloneCopy.ts';
import { inheritedSnippetFindings } from './cloudInitFindings.ts';
import { formatFindings } from './diskFindings.ts';
import { cpuFindings } from './nodeFindings.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { readTemplate, type Template } from './readTemplate.ts';
import { riskFindings } from './riskFindings.ts';
import { riskMessages } from './riskMessages.ts';
import { setupMessages } from './setupMessages.ts';
import { diskContent } from './storageFindings.ts';
import { addedFindings, unlistedFindings } from './unappliedFindings.ts';

/** Plans the cloning of a guest from a template. */

type PreparedClone = Pick<
  PreparedChange,
  | 'findings'
  | 'changes'
  | 'calls'
  | 'resolvedDiff'
  | 'size'
  | 'plannedConfig'
  | 'sourceConfig'
  | 'relocation'
  | 'templateUpdate'
  | 'hasNewTemplate'
> & { readonly templateDigest: string };

/** Size of a cloud-init drive, GiB. */
const cloudInitGib = 4 / 1024;

/**
 * Checks a clone, which is a copy followed by an ordinary update. The update is checked against the predicted copy,
 * because a later rejection would leave an incomplete guest. Rejects with `HttpFailure` when the cluster cannot be read.
 */
export async function prepareClone(
  diff: ParsedDiff,
  probe: ClusterProbe,
  budgets: PlanBudgets,
): Promise<PreparedClone> {
  const { kind, payload } = diff;
  const facts = await probe.facts();
  const planned = budgets.newTemplates.get(payload.template_vmid ?? 0);
  const hasNewTemplate = planned?.kind === kind;
  const stored = hasNewTemplate ? planned : await readTemplate(diff, probe, facts);
  if ('code' in stored) return refusedClone(stored);
  const templateUpdate = budgets.templateUpdates.get(stored.vmid);
  const template =
    templateUpdate === undefined
      ? stored
      : { ...stored, config: guestChanges(templateUpdate, stored.config).config };
  const owner = guestLabel(template);
  const predicted = predictCopy(diff, template, facts);
  if ('code' in predicted) return refusedClone(predicted);
  const { copy, config, update, movedDrive } = predicted;
  const state = { live: config, next: config, digest: null };
  const isLinked = payload.full_clone === false;
  const space = { kind, isLinked, probe, budgets };
  const findings = [
    ...(await templateFindings(template, isLinked && !hasNewTemplate, probe)),
    ...(await outdatedTargetFindings(template, payload.node, probe)),
    ...(await spaceFindings(config, copy.node, space)),
  ];
  const checked = await checkUpdate(update, state, { owner, node: payload.node, probe, budgets });
  // One finding about a storage is enough.
  findings.push(...checked.findings.filter(({ code }) => !findings.some((earlier) => earlier.code === code)));
  const plannedConfig = Object.fromEntries(
    Object.entries(checked.config).map(([key, value]) => [
      key,
      isDiskKey(kind, key) ? onOtherStorage(value, copy.storage, copy.relocation?.storage) : value,
    ]),
  );
  if (copy.relocation !== undefined) {
    const isLocal = (value: string): boolean =>
      !facts.storages.some(({ storage, shared }) => shared && value.startsWith(`${storage}:`));
    const moved = Object.fromEntries(Object.entries(plannedConfig).filter(([, value]) => isLocal(value)));
    findings.push(...(await spaceFindings(moved, payload.node, space)));
  }
  for (const disk of desiredDisks(kind, update.payload)) {
    const { storage } = parseDisk(disk.key, config[disk.key] ?? '');
    if (storage !== null) findings.push(...(await formatFindings(disk, storage, probe)));
  }
  const size = guestSize(kind, plannedConfig);
  if ((payload.memory_mib ?? payload.memory) === undefined)
    findings.push(...(await budgets.memory.add(probe, payload.node, size.memoryBytes / 1024 ** 2)));
  findings.push(
    ...(await inheritedFindings(diff, checked, probe)),
    ...(await inheritedSnippetFindings(diff, checked.config, probe)),
    ...templateDifferenceFindings(update, config, checked.config),
  );
  const finalStorage = copy.relocation?.storage;
  const params = cloneParams(diff, copy);
  return {
    findings,
    changes: [
      ...changesOf({
        ...params,
        ...(finalStorage !== undefined && { storage: finalStorage }),
        template: template.vmid,
      }),
      ...checked.changes.map((change) => describeChange(change, plannedConfig, config)),
    ],
    calls: [
      {
        method: 'POST',
        path: `${guestPath(template.node, kind, template.vmid)}/clone`,
        params,
        existingConfig: template.config,
      },
      ...(movedDrive === undefined ? [] : [driveRemoval(update, movedDrive, state)]),
      ...updateCalls(update, checked, state),
    ],
    resolvedDiff: { ...update, op: 'create' },
    size,
    plannedConfig,
    sourceConfig: template.config,
    ...(copy.relocation && { relocation: copy.relocation }),
    ...(templateUpdate && { templateUpdate }),
    hasNewTemplate,
    templateDigest: template.digest,
  };
}

/** Returns where a template is copied, the configuration of the copy and its update, or the finding that rules it out. */
export function predictCopy(
  diff: ParsedDiff,
  template: Template,
  facts: ClusterFacts,
):
  | { copy: CloneCopy; config: GuestConfigValues; update: ParsedDiff; movedDrive: string | undefined }
  | CheckResult {
  const sized = withBootDisk(diff, template.config);
  if (sized === null)
    return blocked(
      reasonCodes.diskAmbiguous,
      planFindingMessages.templateDiskAmbiguous({ guest: guestLabel(template) }),
      'disk_gb',
    );
  const copy = planCopy(sized, template, facts);
  if ('code' in copy) return copy;
  const copied = copiedConfig(diff, template, copy);
  const update = withoutSharedAutostart(updateOfCopy(sized, copy, copied), copied);
  const movedDrive = misplacedCloudInitDrive(update, copied);
  if (movedDrive !== undefined && copied.protection === '1')
    return blocked(
      reasonCodes.diskMoveUnsupported,
      setupMessages.driveProtected({ guest: guestLabel(template), key: movedDrive }),
      'disks',
    );
  const kept = { ...template, config: withoutDrive(template.config, movedDrive) };
  const [misplaced] = misplacedDiskFindings(sized, kept, copy, facts);
  return misplaced ?? { copy, config: withoutDrive(copied, movedDrive), update, movedDrive };
}

/** A clone that keeps its template's static address shares it with the other clones, so it starts at boot only on request. */
function withoutSharedAutostart(update: ParsedDiff, copied: GuestConfigValues): ParsedDiff {
  const isInherited = copied.onboot === '1' && update.payload.onboot === undefined;
  return isInherited && keepsAddress(update.kind, copied, guestChanges(update, copied).config)
    ? { ...update, payload: { ...update.payload, onboot: false } }
    : update;
}

/** Compares a clone with the fresh copy of its template. */
export function templateDifferenceFindings(
  update: ParsedDiff,
  copy: GuestConfigValues,
  planned: GuestConfigValues,
): CheckResult[] {
  return [
    ...droppedOptionFindings(update, copy, planned),
    ...riskFindings({ kind: update.kind, before: copy, after: planned }, { isClone: true }),
    ...unlistedFindings(update, copy),
    ...addedFindings(update, planned),
  ];
}

function refusedClone(finding: CheckResult): PreparedClone {
  return { findings: [finding], changes: [], calls: [], templateDigest: '' };
}

/** Returns the update of the copy, on the node and the storage where it is made. */
function updateOfCopy(diff: ParsedDiff, copy: CloneCopy, config: GuestConfigValues): ParsedDiff {
  const update = toUpdate(diff, copy.node, config);
  const payload = { ...update.payload };
  const ipconfig0 = ipConfigOf(payload.cloud_init?.network ?? {});
  // Unlike its other settings, the addresses of a template must not be passed on to every clone.
  if (ipconfig0 !== undefined) payload.cloud_init = { ...payload.cloud_init, network: { ipconfig0 } };
  const finalStorage = copy.relocation?.storage;
  if (finalStorage === undefined || copy.storage === undefined) return { ...update, payload };
  const { storage } = copy;
  if (payload.storage === finalStorage) payload.storage = storage;
  payload.disks = payload.disks?.map((disk) => ({
    ...disk,
    ...(disk.storage === finalStorage && { storage }),
    ...(disk.value !== undefined && { value: onOtherStorage(disk.value, finalStorage, storage) }),
  }));
  return { ...update, payload };
}

/** A new guest has no earlier values, except for those that it does not keep. The name of a copied volume is only a guess. */
function describeChange(
  { key, before, after }: PlanChange,
  planned: GuestConfigValues,
  copy: GuestConfigValues,
): PlanChange {
  if (after === null) return { key, before, after };
  if (!isVolumeKey(key)) return { key, before: null, after };
  const value = planned[key] ?? after;
  const { volume, storage, role } = parseDisk(key, value);
  const isCopied = key in copy && storage !== null && role !== 'cdrom';
  return { key, before: null, after: displayValue(key, isCopied ? value.replace(volume, storage) : value) };
}

/** The changes of a new guest show only the new value of a device, and so not what it loses, such as its VLAN. */
function droppedOptionFindings(
  { kind, payload }: ParsedDiff,
  copy: GuestConfigValues,
  planned: GuestConfigValues,
): CheckResult[] {
  return [...desiredNics(payload), ...desiredDisks(kind, payload)].flatMap(({ key, options }) => {
    const dropped = removedOptions(payload, key, copy[key] ?? '', options).filter(
      (option) => !payload.reset?.includes(`${key}.${option}`),
    );
    return dropped.length === 0
      ? removedVlanFindings(key, copy, planned)
      : warning(
          'inherited_options_dropped',
          optionFindingMessages.inheritedOptionsDropped.finding({ key, options: dropped.join(', ') }),
          'complete',
        );
  });
}

/** A clone on another bridge has a network of its own, to which the template's tag does not apply. */
function removedVlanFindings(
  key: string,
  copy: GuestConfigValues,
  planned: GuestConfigValues,
): CheckResult[] {
  const { tag, bridge = '' } = Object.fromEntries(parsePropertyString(copy[key] ?? '').pairs);
  const { pairs } = parsePropertyString(planned[key] ?? '');
  if (tag === undefined || pairs.has('tag') || pairs.get('bridge') !== bridge) return [];
  return [
    warning(
      'network_options_removed',
      riskMessages.templateVlanRemoved.finding({ key, tag, bridge }),
      'nics',
    ),
  ];
}

async function templateFindings(
  template: Template,
  isLinked: boolean,
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  const { kind, node, vmid, lock } = template;
  const guest = guestLabel(template);
  const findings: CheckResult[] = [];
  if (lock !== null)
    findings.push(
      blocked('template_locked', planFindingMessages.templateLocked({ guest, lock }), 'template_vmid'),
    );
  if (isLinked && (await probe.supportsLinkedClone(node, kind, vmid)) === false)
    findings.push(
      blocked(
        'linked_clone_not_supported',
        planFindingMessages.linkedCloneUnsupported({ guest }),
        'full_clone',
      ),
    );
  return [...findings, ...(await cloneSourceFindings(probe, node, template.config))];
}

async function outdatedTargetFindings(
  template: Template,
  node: string,
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  if (!(await probe.dropsIdentity(template.node, node))) return [];
  const params = { node, source: template.node, required: firstVersionWith.guestIdentity };
  return [blocked('target_not_allowed', planFindingMessages.cloneTargetOutdated(params), 'node')];
}

/** Checks the settings that the update leaves as the template has them against the clone's node. */
async function inheritedFindings(
  { kind, payload }: ParsedDiff,
  { config, params }: GuestChanges,
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  const { node } = payload;
  const ownBridges = Object.fromEntries(
    desiredNics(payload).flatMap(({ key, value }) => (value.includes('bridge=') ? [[key, value]] : [])),
  );
  const hasTemplateCpus = kind === 'qemu' && (params.cores ?? params.sockets) === undefined;
  return [
    ...(hasTemplateCpus ? cpuFindings(await probe.facts(), node, config) : []),
    ...(params.machine === undefined ? await machineFindings(probe, node, config.machine) : []),
    ...(await inheritedBridgeFindings(config, ownBridges, node, probe)),
  ];
}

/** Adds the volumes of a configuration to the storage budget of a node. */
async function spaceFindings(
  config: GuestConfigValues,
  node: string,
  {
    kind,
    isLinked,
    probe,
    budgets,
  }: Pick<SettingsContext, 'probe' | 'budgets'> & { readonly kind: GuestKind; readonly isLinked: boolean },
): Promise<CheckResult[]> {
  const findings: CheckResult[] = [];
  for (const disk of parseDisks(config).filter(isOnStorage)) {
    // A linked clone shares the disks of its template and still gets a cloud-init drive of its own.
    if (disk.role !== 'cloudInit' && (isLinked || !holdsGuestData(disk))) continue;
    const source = sourceOf(disk.volume);
    const sizeGib =
      disk.role === 'cloudInit'
        ? cloudInitGib
        : (sizeGibOf(disk) ?? (source?.kind === 'new' ? source.sizeGib : null));
    findings.push(
      ...(await budgets.storage.add(probe, node, disk.storage, diskContent(kind), sizeGib, 'storage')),
    );
  }
  return findings;
}
