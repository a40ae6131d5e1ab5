import { isDiskKey } from '../../../base/deviceKeys.ts';
import { holdsGuestData, isOnStorage, parseDisk, parseDisks, sizeGibOf } from '../../../base/guestDisk.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../contract/intent/diff.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { reasonCodes } from '../../../contract/intent/reasonCodes.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { guestPath } from '../../../pve/api/paths.ts';
import type { PveParams } from '../../../pve/pveClient.ts';
import { changeServiceMessages } from '../changeServiceMessages.ts';
import { withBootDisk } from '../guest/bootDisk.ts';
import { mergeCloudInit } from '../guest/cloudInit.ts';
import { duplicateDeviceFindings } from '../guest/duplicateDevices.ts';
import { planDiskChange } from '../guest/existingDisk.ts';
import { guestSize, parseMemoryMib } from '../guest/guestChanges.ts';
import { cloneParams, desiredDisks, settingParams } from '../guest/guestParams.ts';
import { configMethod, type GuestSize, type PreparedCall } from '../guest/preparedChange.ts';
import { resizeCalls } from '../guest/resizeCalls.ts';
import { cloneSourceFindings } from '../preflight/diskAccessFindings.ts';
import { blocked } from '../preflight/findings.ts';
import { machineFindings } from '../preflight/machineFindings.ts';
import { tagFindings } from '../preflight/tagFindings.ts';
import type { ClusterFacts } from '../probe/clusterFacts.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import { inheritedBridgeFindings } from './bridgeFindings.ts';
import type { PlanBudgets } from './budgets.ts';
import { driveFindings } from './cloudInitFindings.ts';
import { newDiskFindings } from './diskFindings.ts';
import { existingSettingFindings } from './existingSettingFindings.ts';
import { cpuFindings } from './nodeFindings.ts';
import { planFindingMessages } from './planFindingMessages.ts';

/** Plans the cloning of a guest from a template. */

interface PreparedClone {
  readonly findings: readonly PlanFinding[];
  readonly calls: readonly PreparedCall[];
  readonly resolvedDiff: ParsedDiff;
  /** All settings of the new guest, for display. */
  readonly params: PveParams;
  readonly size?: GuestSize;
  readonly templateDigest: string;
}

interface Template {
  readonly kind: ParsedDiff['kind'];
  readonly name: string | null;
  readonly vmid: number;
  readonly node: string;
  readonly lock: string | null;
  readonly config: Awaited<ReturnType<ClusterProbe['guestConfig']>>;
}

interface CloneContext {
  readonly diff: ParsedDiff;
  readonly template: Template;
  readonly probe: ClusterProbe;
  readonly facts: ClusterFacts;
  readonly budgets: PlanBudgets;
}

/** Size of a cloud-init drive, GiB. */
const cloudInitGib = 4 / 1024;

/**
 * Checks a clone and prepares its calls. The clone inherits the template's settings. Those from the payload are
 * applied after the copy, so a rejection at that point would leave an incomplete guest. Rejects with `HttpFailure`
 * when the cluster cannot be read.
 */
export async function prepareClone(
  diff: ParsedDiff,
  templateVmid: number,
  probe: ClusterProbe,
  facts: ClusterFacts,
  budgets: PlanBudgets,
): Promise<PreparedClone> {
  const { kind, payload } = diff;
  const template = await readTemplate(kind, templateVmid, probe, facts);
  if (!('config' in template))
    return { findings: [template], calls: [], resolvedDiff: diff, params: {}, templateDigest: '' };
  const { config, lock } = template;
  const context: CloneContext = { diff, template, probe, facts, budgets };
  const findings: PlanFinding[] = [];
  if (lock !== null)
    findings.push(
      blocked(
        'template_locked',
        planFindingMessages.templateLocked({ guest: guestLabel(template), lock }),
        'template_vmid',
      ),
    );
  if (
    payload.full_clone === false &&
    (await probe.supportsLinkedClone(template.node, kind, templateVmid)) === false
  )
    findings.push(
      blocked(
        'linked_clone_not_supported',
        planFindingMessages.linkedCloneUnsupported({ guest: guestLabel(template) }),
        'full_clone',
      ),
    );
  const inheritedMemoryMib = parseMemoryMib(config.values.memory ?? '');
  if ((payload.memory_mib ?? payload.memory) === undefined && Number.isFinite(inheritedMemoryMib))
    findings.push(...(await budgets.memory.add(probe, payload.node, inheritedMemoryMib)));
  findings.push(
    ...otherNodeFindings(context),
    ...(await copySpaceFindings(context)),
    ...(await cloneSourceFindings(probe, template.node, config.values)),
  );
  const base = guestPath(template.node, kind, templateVmid);
  const resolvedDiff = withBootDisk(diff, config.values);
  if (resolvedDiff === null)
    findings.push(
      blocked(
        reasonCodes.diskAmbiguous,
        planFindingMessages.templateDiskAmbiguous({ guest: guestLabel(template) }),
        'disk_gb',
      ),
    );
  const disks = desiredDisks(kind, resolvedDiff?.payload ?? { ...payload, disk_gb: undefined });
  const { added, resized } = await planDisks(context, disks, findings);
  const overrides = { ...settingParams(kind, payload), ...added };
  // Unlike its snippets, the addresses of a template must not be passed on to every clone.
  if (typeof overrides.cicustom === 'string')
    overrides.cicustom = mergeCloudInit(
      'cicustom',
      config.values.cicustom,
      overrides.cicustom,
      payload.cloud_init,
    );
  const mergedConfig = { ...config.values, ...overrides };
  findings.push(
    ...duplicateDeviceFindings(kind, mergedConfig),
    ...driveFindings(diff, mergedConfig),
    ...(kind === 'qemu' ? cpuFindings(facts, payload.node, mergedConfig) : []),
    ...(await machineFindings(probe, payload.node, config.values.machine)),
    ...(await inheritedBridgeFindings(config.values, overrides, payload.node, probe)),
    ...existingSettingFindings(kind, guestLabel(template), config.values, overrides),
    ...(await tagFindings(config.values.tags, overrides.tags, probe)),
  );
  const calls: PreparedCall[] = [
    { method: 'POST', path: `${base}/clone`, params: cloneParams(diff), existingConfig: config.values },
  ];
  if (Object.keys(overrides).length > 0)
    calls.push({
      method: configMethod(kind, overrides),
      path: `${guestPath(payload.node, kind, payload.vmid)}/config`,
      params: overrides,
    });
  calls.push(...resizeCalls({ node: payload.node, kind, vmid: payload.vmid }, resized));
  const sizes = [...resized].map(([key, sizeGib]) => [key, `size=${sizeGib}G`]);
  return {
    findings,
    calls,
    resolvedDiff: resolvedDiff ?? diff,
    params: { ...cloneParams(diff), template: templateVmid, ...overrides, ...Object.fromEntries(sizes) },
    size: guestSize(kind, mergedConfig),
    templateDigest: config.digest ?? JSON.stringify(config.values),
  };
}

/** Returns the template, or the finding that rules it out. */
async function readTemplate(
  kind: ParsedDiff['kind'],
  vmid: number,
  probe: ClusterProbe,
  facts: ClusterFacts,
): Promise<Template | PlanFinding> {
  const unusable = (code: string, message: string): PlanFinding => blocked(code, message, 'template_vmid');
  const template = facts.guests.get(vmid);
  if (template === undefined)
    return unusable('template_missing', planFindingMessages.templateMissing({ vmid }));
  if (template.kind !== kind)
    return unusable(
      reasonCodes.templateTypeMismatch,
      (template.kind === 'lxc' ? changeServiceMessages.guestIsContainer : changeServiceMessages.guestIsVm)({
        vmid,
      }),
    );
  if (template.node === null)
    return unusable(
      'template_node_unknown',
      planFindingMessages.templateNodeUnknown({ guest: guestLabel(template) }),
    );
  let config: Template['config'];
  try {
    config = await probe.guestConfig(template.node, kind, vmid);
  } catch (error) {
    const reason = error instanceof HttpFailure ? error.message : changeServiceMessages.unexpectedError();
    return unusable(
      'template_unreadable',
      planFindingMessages.templateUnreadable({ guest: guestLabel(template), error: reason }),
    );
  }
  // The resource list lacks the template flag for a node that reports no metrics.
  if (!template.template && config.values.template !== '1')
    return unusable(
      'template_not_a_template',
      planFindingMessages.notATemplate({ guest: guestLabel(template) }),
    );
  return { ...template, node: template.node, lock: config.values.lock ?? template.lock, config };
}

/** Checks that the storages allow a clone to another node than the template's. */
function otherNodeFindings({ diff: { kind, payload }, template, facts }: CloneContext): PlanFinding[] {
  const findings: PlanFinding[] = [];
  const isOtherNode = template.node !== payload.node;
  const isShared = (storage: string, node: string): boolean =>
    facts.storages.some(
      (candidate) => candidate.storage === storage && candidate.node === node && candidate.shared,
    );
  // For a VM, Proxmox checks every drive, including ISO images and cloud-init. For a container, it checks only the
  // target storage.
  const shouldCheckSourceStorage = isOtherNode && (kind === 'qemu' || payload.storage === undefined);
  for (const { key, storage } of shouldCheckSourceStorage ? parseDisks(template.config.values) : []) {
    if (isDiskKey(kind, key) && storage !== null && !isShared(storage, template.node))
      findings.push(
        blocked(
          'template_not_reachable',
          planFindingMessages.templateOnLocalStorage({
            disk: key,
            guest: guestLabel(template),
            storage,
            source: template.node,
            node: payload.node,
          }),
          'template_vmid',
        ),
      );
  }
  if (isOtherNode && payload.storage !== undefined && !isShared(payload.storage, payload.node))
    findings.push(
      blocked(
        'clone_target_not_shared',
        planFindingMessages.cloneTargetNotShared({
          storage: payload.storage,
          node: payload.node,
          source: template.node,
        }),
        'storage',
      ),
    );
  // The template's node performs the copy, so it also needs the target storage.
  else if (isOtherNode && payload.storage !== undefined && !isShared(payload.storage, template.node))
    findings.push(
      blocked(
        'storage_unknown',
        planFindingMessages.cloneStorageMissingOnSource({
          guest: guestLabel(template),
          source: template.node,
          storage: payload.storage,
        }),
        'storage',
      ),
    );
  return findings;
}

/** Adds the copied volumes to the storage budget. */
async function copySpaceFindings({ diff, template, probe, budgets }: CloneContext): Promise<PlanFinding[]> {
  const { kind, payload } = diff;
  const findings: PlanFinding[] = [];
  const isLinked = payload.full_clone === false;
  const content = kind === 'lxc' ? 'rootdir' : 'images';
  for (const disk of parseDisks(template.config.values).filter(isOnStorage)) {
    // A linked clone shares the disks of its template and still gets a cloud-init drive of its own.
    if (disk.role !== 'cloudInit' && (isLinked || !holdsGuestData(disk))) continue;
    const storage = isLinked ? disk.storage : (payload.storage ?? disk.storage);
    const sizeGib = disk.role === 'cloudInit' ? cloudInitGib : sizeGibOf(disk);
    findings.push(...(await budgets.storage.add(probe, payload.node, storage, content, sizeGib, 'storage')));
  }
  return findings;
}

/** Returns the disks to add and the new sizes, in GiB, of inherited ones. Appends their problems to `findings`. */
async function planDisks(
  { diff, template: { config }, probe, facts, budgets }: CloneContext,
  disks: ReturnType<typeof desiredDisks>,
  findings: PlanFinding[],
): Promise<{ added: Record<string, string>; resized: Map<string, number> }> {
  const { kind, payload } = diff;
  const added: Record<string, string> = {};
  const resized = new Map<string, number>();
  for (const disk of disks) {
    const live = config.values[disk.key];
    if (live === undefined) {
      findings.push(...(await newDiskFindings(diff, disk, { probe, facts, storage: budgets.storage })));
      added[disk.key] = disk.value;
      continue;
    }
    if (disk.options !== '' || (disk.source?.kind === 'new' && !disk.source.isDefault))
      findings.push(
        blocked('disk_from_template', planFindingMessages.diskFromTemplate({ disk: disk.key }), 'disks'),
      );
    const { findings: diskProblems, newSizeGib } = planDiskChange(disk, live);
    findings.push(...diskProblems);
    if (newSizeGib === null) continue;
    resized.set(disk.key, newSizeGib);
    const inherited = parseDisk(disk.key, live);
    const storage = payload.storage ?? inherited.storage ?? inherited.volume;
    const addedGib = newSizeGib - (sizeGibOf(inherited) ?? 0);
    // The copy is already counted, and one finding about its storage is enough.
    if (!findings.some(({ field }) => field === 'storage'))
      findings.push(
        ...(await budgets.storage.add(
          probe,
          payload.node,
          storage,
          kind === 'lxc' ? 'rootdir' : 'images',
          addedGib,
          'disks',
        )),
      );
  }
  return { added, resized };
}
