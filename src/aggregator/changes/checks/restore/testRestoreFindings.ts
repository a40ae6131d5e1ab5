import { formatBytes } from '../../../../base/format.ts';
import { joinSentences } from '../../../../base/text.ts';
import { testCopyTag } from '../../../../contract/model/guests/testCopy.ts';
import { copyMark } from '../../../collect/testCopies/copyMark.ts';
import {
  bindMountsOf,
  newGuestCall,
  type RestoreCall,
  type RestoreTarget,
} from '../../execution/guestCalls/restoreCall.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import { firstBlocker } from '../feasibility/findings.ts';
import { blocked, type CheckResult } from '../findings/checkResult.ts';
import { guestSize } from '../settings/guestChanges.ts';
import { startRefusal } from './copySafety.ts';
import { readFreeMemory } from './freeMemory.ts';
import { findMissingImages } from './missingFiles.ts';
import { newGuestFindings } from './newGuestFindings.ts';
import type { RestoreCheck } from './restoreFindings.ts';
import { testRestoreMessages as messages } from './testRestoreMessages.ts';

/** Checks and builds the restore with which a test begins. */

const copyOptions = { disconnect_network: true, keep_mac_addresses: false, skip_bind_mounts: true };

/** A real restore only warns about these. */
const spaceRisks = ['storage_may_fill', 'storage_space_unknown'];

/** Returns what prevents a test restore, or `null`. Rejects with `HttpFailure`. */
export async function testRestoreBlocker(
  check: RestoreCheck,
  startsCopy = true,
): Promise<CheckResult | null> {
  const { backup, target, probe } = check;
  const findings = await newGuestFindings(check, copyOptions, testRestoreCall(backup, target, ''));
  const blocker = firstBlocker(findings);
  if (blocker !== null) return blocker;
  // A restore attaches such volumes, so they would be deleted with the copy.
  const orphans = findings.find(({ code }) => code === 'vmid_has_volumes');
  if (orphans !== undefined) return { ...orphans, verdict: 'blocked' };
  const risk = findings.find(({ code }) => spaceRisks.includes(code));
  if (risk !== undefined)
    return blocked(risk.code, joinSentences(risk.message, messages.spaceRequired()), 'storage');
  if (!startsCopy || predictStartRefusal(backup) !== null) return null;
  return memoryBlocker(probe, target.node, backup.listEntry.kind, backup.config.values);
}

/** Returns why the copy of a backup will not be started, as far as the backup shows it. */
export function predictStartRefusal({ config }: InspectedBackup): string | null {
  // A restore drops the disks that the backup lacks.
  const saved = Object.entries(config.values).filter(
    ([key]) => config.disks.find((disk) => disk.key === key)?.hasData !== false,
  );
  return startRefusal(Object.fromEntries(saved), null);
}

/** Returns a sentence for each part of a guest that its copy lacks. Rejects with `HttpFailure`. */
export async function describeOmissions(
  backup: InspectedBackup,
  probe: ClusterProbe,
  node: string,
  users: readonly string[],
): Promise<string[]> {
  const mounts = bindMountsOf(backup).join(', ');
  const drives = (await findMissingImages(probe, node, backup.config.values)).join(', ');
  const sentences: string[] = [];
  if (mounts !== '') sentences.push(messages.withoutBindMounts({ keys: mounts }));
  if (drives !== '') sentences.push(messages.withoutImages({ keys: drives }));
  if (backup.config.hasRawOptions && users.some((user) => user !== 'root@pam'))
    sentences.push(messages.withoutRawOptions());
  return sentences;
}

/** Checks that a node can spare the memory of a guest. Rejects with `HttpFailure`. */
export async function memoryBlocker(
  probe: ClusterProbe,
  node: string,
  kind: 'qemu' | 'lxc',
  settings: Readonly<Record<string, string>>,
): Promise<CheckResult | null> {
  const freeBytes = await readFreeMemory(probe, node);
  if (freeBytes === null) return blocked('memory_unknown', messages.memoryUnknown({ node }), 'node');
  const neededBytes = guestSize(kind, settings).memoryBytes;
  if (neededBytes <= freeBytes) return null;
  const sizes = { needed: formatBytes(neededBytes), free: formatBytes(freeBytes) };
  return blocked('memory_short', messages.memoryShort({ node, ...sizes }), 'node');
}

/** Returns the settings that mark a guest as the copy of one test. They replace the saved tags and notes. */
export function copyMarks(
  backup: string,
  stepId: string,
  vmid: number,
): { tags: string; description: string } {
  return { tags: testCopyTag, description: `${messages.notes({ backup })} ${copyMark(stepId, vmid)}` };
}

/** Returns the call that restores a copy. It is marked and disconnected from the start, in case no later call is sent. */
export function testRestoreCall(backup: InspectedBackup, target: RestoreTarget, stepId: string): RestoreCall {
  const { path, params } = newGuestCall(backup, target, copyOptions);
  // A protected copy could not be deleted.
  const protection: RestoreCall['params'] = backup.config.values.protection === '1' ? { protection: 0 } : {};
  // With the original's name, the copy would make that name ambiguous, and SDN would add it to the original's DNS record.
  const nameKey = backup.listEntry.kind === 'qemu' ? 'name' : 'hostname';
  const label = /^[a-z\d][a-z\d-]{0,39}/i.exec(backup.config.values[nameKey] ?? '')?.[0] ?? 'copy';
  const marks = copyMarks(backup.listEntry.volume, stepId, target.vmid);
  return { path, params: { ...params, ...protection, ...marks, [nameKey]: `${label}-test-${target.vmid}` } };
}
