import { parseDisk, sizeGibOf } from '../../../../base/guestDisk.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import type { GuestConfigValues } from '../../../../contract/intent/options/guestOptions.ts';
import { cloudInitRows } from '../../../../contract/intent/options/optionTable.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { GuestState } from '../../facts/cluster/guestState.ts';
import { machineFindings } from '../feasibility/machineFindings.ts';
import { tagFindings } from '../feasibility/tagFindings.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { type GuestChanges, guestChanges } from '../settings/guestChanges.ts';
import { desiredDisks } from '../settings/guestParams.ts';
import { bootFindings } from './bootFindings.ts';
import type { PlanBudgets } from './budgets.ts';
import { driveFindings } from './cloudInitFindings.ts';
import { newDiskFindings } from './diskFindings.ts';
import { existingSettingFindings } from './existingSettingFindings.ts';
import { bootOrderFindings, changedHardwareFindings } from './hardwareFindings.ts';
import { cpuFindings } from './nodeFindings.ts';
import { optionFindingMessages } from './optionFindingMessages.ts';
import { diskContent } from './storageFindings.ts';
/** The checks of a guest's settings that creations, clones and updates share. */

/** The guest whose settings are checked. */
export interface SettingsContext {
  /** The guest or template that has the current settings, for messages. */
  readonly owner: string;
  /** The node that the guest will run on. */
  readonly node: string;
  readonly probe: ClusterProbe;
  readonly budgets: PlanBudgets;
}

type WrittenConfig = Pick<GuestChanges, 'params' | 'cleared' | 'config'>;

/** Compares an update with a guest, or with the copy that a clone will make, and checks the differences. */
export async function checkUpdate(
  diff: ParsedDiff,
  state: GuestState,
  context: SettingsContext,
): Promise<GuestChanges> {
  const { kind, payload } = diff;
  const { probe, budgets } = context;
  const update = guestChanges(diff, state.next);
  const findings = [...update.findings];
  const diskContext = { probe, facts: await probe.facts(), storage: budgets.storage };
  for (const disk of desiredDisks(kind, payload))
    if (!(disk.key in state.next)) findings.push(...(await newDiskFindings(diff, disk, diskContext)));
  findings.push(...(await changedHardwareFindings(diff, state, update.params, probe)));
  for (const [key, sizeGib] of update.resized) {
    const disk = parseDisk(key, state.next[key] ?? '');
    if (disk.volume === '') continue;
    const addedGib = sizeGib - (sizeGibOf(disk) ?? 0);
    findings.push(
      ...(await budgets.storage.add(
        probe,
        payload.node,
        disk.storage ?? disk.volume,
        diskContent(kind),
        addedGib,
        'disks',
      )),
    );
  }
  findings.push(...(await configFindings(diff, state.next, update, context)));
  return { ...update, findings };
}

/** Checks the configuration that a guest will have. `before` is empty for a guest that is built from scratch. */
export async function configFindings(
  diff: ParsedDiff,
  before: GuestConfigValues,
  update: WrittenConfig,
  context: SettingsContext,
): Promise<CheckResult[]> {
  const writesTags = 'tags' in update.params || update.cleared.includes('tags');
  return [
    ...(await tagFindings(
      before.tags ?? '',
      writesTags ? (update.config.tags ?? '') : undefined,
      context.probe,
    )),
    ...(await viewableConfigFindings(diff, before, update, context)),
  ];
}

/** The part of {@link configFindings} that a read-only plan shares, because it shows no privileges or files. */
export async function viewableConfigFindings(
  diff: ParsedDiff,
  before: GuestConfigValues,
  { params, cleared, config }: WrittenConfig,
  { owner, node, probe }: Omit<SettingsContext, 'budgets'>,
): Promise<CheckResult[]> {
  const { kind, payload } = diff;
  const written = new Set([...Object.keys(params), ...cleared]);
  const writesCloudInit = Object.values(cloudInitRows).some(({ key }) => written.has(key));
  const isCpuCountChanged = kind === 'qemu' && (written.has('cores') || written.has('sockets'));
  return [
    ...bootOrderFindings(payload, config),
    ...(writesCloudInit ? driveFindings(diff, config) : []),
    ...(isCpuCountChanged ? cpuFindings(await probe.facts(), node, config) : []),
    ...(written.has('cpu') ? await cpuTypeFindings(payload.cpu_type, node, probe) : []),
    ...(written.has('machine') ? await machineFindings(probe, node, config.machine) : []),
    ...existingSettingFindings(kind, owner, { before, after: config, written }),
    ...bootFindings(kind, before, config),
  ];
}

/** Proxmox rejects an unknown type only when it is written, which for a clone is after the copy. Custom types may be hidden. */
async function cpuTypeFindings(
  type: string | undefined,
  node: string,
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  if (type === undefined || type.startsWith('custom-')) return [];
  const known = (await probe.cpuTypes(node)) ?? [];
  if (known.length === 0 || known.includes(type)) return [];
  const suggestion = known.find((name) => name.toLowerCase() === type.toLowerCase());
  return [
    blocked('cpu_type_unknown', optionFindingMessages.cpuTypeUnknown({ node, type }), 'cpu_type', suggestion),
  ];
}
