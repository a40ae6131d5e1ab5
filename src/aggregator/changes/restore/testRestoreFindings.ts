import { formatBytes } from '../../../base/format.ts';
import { joinSentences } from '../../../base/text.ts';
import type { PlanFinding } from '../../../contract/intent/plan.ts';
import { testCopyTag } from '../../../contract/model/guests/testCopy.ts';
import { guestSize } from '../guest/guestChanges.ts';
import { blocked } from '../preflight/findings.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import { startRefusal } from './copySafety.ts';
import type { InspectedBackup } from './inspectBackup.ts';
import { newGuestFindings } from './newGuestFindings.ts';
import { newGuestCall, type RestoreCall, type RestoreTarget } from './restoreCall.ts';
import { firstBlocker, type RestoreCheck } from './restoreFindings.ts';
import { testRestoreMessages as messages } from './testRestoreMessages.ts';

/** Checks and builds the restore with which a test begins. */

/** The share of a node's memory that a copy must leave free. */
const memoryReserve = 0.05;

/** A real restore only warns about these. */
const spaceRisks = ['storage_may_fill', 'storage_space_unknown'];

/** Returns what prevents a test restore, or `null`. Rejects with `HttpFailure`. */
export async function testRestoreBlocker(check: RestoreCheck): Promise<PlanFinding | null> {
  const { backup, target, probe } = check;
  const findings = await newGuestFindings(check, { disconnect_network: true });
  const blocker = firstBlocker(findings);
  if (blocker !== null) return blocker;
  const risk = findings.find(({ code }) => spaceRisks.includes(code));
  if (risk !== undefined)
    return blocked(risk.code, joinSentences(risk.message, messages.spaceRequired()), 'storage');
  if (predictStartRefusal(backup) !== null) return null;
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

/** Checks that a node can spare the memory of a guest. Rejects with `HttpFailure`. */
export async function memoryBlocker(
  probe: ClusterProbe,
  node: string,
  kind: 'qemu' | 'lxc',
  settings: Readonly<Record<string, string>>,
): Promise<PlanFinding | null> {
  const { memoryBytes, memoryUsedBytes } =
    (await probe.facts()).nodes.find(({ name }) => name === node) ?? {};
  if (!memoryBytes || memoryUsedBytes == null)
    return blocked('memory_unknown', messages.memoryUnknown({ node }), 'node');
  const freeBytes = Math.max(0, memoryBytes * (1 - memoryReserve) - memoryUsedBytes);
  const neededBytes = guestSize(kind, settings).memoryBytes;
  if (neededBytes <= freeBytes) return null;
  const sizes = { needed: formatBytes(neededBytes), free: formatBytes(freeBytes) };
  return blocked('memory_short', messages.memoryShort({ node, ...sizes }), 'node');
}

/** Returns the settings that mark a guest as the copy of one test. They replace the saved tags and notes. */
export function copyMarks(backup: string, stepId: string): { tags: string; description: string } {
  return { tags: testCopyTag, description: messages.notes({ backup, id: stepId }) };
}

/** Returns the call that restores a copy. It is marked and disconnected from the start, in case no later call is sent. */
export function testRestoreCall(backup: InspectedBackup, target: RestoreTarget, stepId: string): RestoreCall {
  const { path, params } = newGuestCall(backup, target, { disconnect_network: true });
  // A protected copy could not be deleted.
  const protection: RestoreCall['params'] = backup.config.values.protection === '1' ? { protection: 0 } : {};
  return { path, params: { ...params, ...protection, ...copyMarks(backup.listEntry.volume, stepId) } };
}
