import * as z from 'zod';
import { parseJson } from '../../../../base/parseJson.ts';
import { redactText } from '../../../../base/redact.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import {
  compareIdentities,
  type GuestIdentity,
  haveOtherUids,
  toGuestIdentity,
} from '../../../../pve/guestIdentity.ts';
import { readSavedContent } from '../../../collect/backups/backupEvidence.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import { readGuestConfig } from '../../facts/cluster/clusterProbe.ts';
import { locateGuest } from '../../facts/cluster/guestState.ts';
import type { ClusterApi } from '../../facts/clusterAccess.ts';
import { wasReplacedAfter } from '../tasks/replacingTasks.ts';
import { runEngineMessages as messages } from './runEngineMessages.ts';
import { parseSentRecord, type SentRecord, unsentRecord } from './sentRecord.ts';

/** Tells the guest that a step created from a later one with the same VMID. */

const creatingOps: readonly RunItemRecord['op'][] = ['create', 'restore', 'test_restore'];
const optionsSchema = z.object({ name: z.string().optional(), backup: z.string().optional() });

/** Why a step must not act on the guest that has its VMID now. */
export interface GuestMismatch {
  readonly reason: string;
  readonly message: string;
}

/** Returns the VMID of the guest that a finished step created; `null` if it created none. */
export function createdVmidOf({ op, status, vmid, sent_json: json }: RunItemRecord): number | null {
  if (status !== 'succeeded') return null;
  if (op === 'clone') return parseSentRecord(json)?.newVmid ?? null;
  return creatingOps.includes(op) ? vmid : null;
}

/** Adds the identity of its new guest to a finished step. If it cannot be read, the step is returned unchanged. */
export async function withCreatedGuest(step: RunItemRecord, api: ClusterApi): Promise<RunItemRecord> {
  const vmid = createdVmidOf(step);
  const found = vmid === null ? null : await orNull(findCreatedGuest(step, vmid, api));
  if (found === null) return step;
  const record: SentRecord = {
    ...(parseSentRecord(step.sent_json) ?? unsentRecord),
    createdGuest: typeof found === 'string' ? 'lost' : found,
  };
  return { ...step, sent_json: JSON.stringify(record) };
}

/**
 * Checks that guests are still those that their steps created, and returns the first mismatch.
 *
 * @param creators the finished steps, by the VMID of their guest
 */
export async function findGuestMismatch(
  creators: ReadonlyMap<number, RunItemRecord>,
  api: ClusterApi,
): Promise<GuestMismatch | null> {
  for (const [vmid, step] of creators) {
    const params = { vmid, guest: guestLabel({ kind: step.kind, vmid }), position: step.item_index + 1 };
    try {
      const found = await findCreatedGuest(step, vmid, api);
      if (found === 'deleted')
        return { reason: reasonCodes.guestDeleted, message: messages.guestDeleted(params) };
      if (found === 'replaced') return { reason: 'guest_replaced', message: messages.guestReplaced(params) };
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      return {
        reason: 'cluster_unreachable',
        message: messages.guestUnconfirmed({ ...params, error: redactText(error.message) }),
      };
    }
  }
  return null;
}

async function findCreatedGuest(
  step: RunItemRecord,
  vmid: number,
  api: ClusterApi,
): Promise<GuestIdentity | 'deleted' | 'replaced'> {
  const stored = parseSentRecord(step.sent_json)?.createdGuest;
  const guest = await locateGuest(api, vmid);
  if (guest === null) return 'deleted';
  const { node, type: kind } = guest;
  if (stored === 'lost' || kind !== (step.kind ?? kind)) return 'replaced';
  const current = toGuestIdentity(await readGuestConfig(api, node, kind, vmid));
  const isMatch =
    stored === undefined ? await isAsRequested(step, kind, current, api) : isSame(stored, current);
  if (!isMatch) return 'replaced';
  if (step.upid === null) return current;
  // Another restore can bring back the same identity. Without a stored one, the tasks are the main evidence.
  const reading = wasReplacedAfter(api, step.upid, guest);
  return (await (stored === undefined ? reading : orNull(reading))) === true ? 'replaced' : current;
}

function isSame(stored: GuestIdentity, current: GuestIdentity): boolean {
  if (haveOtherUids(stored, current)) return false;
  const match = compareIdentities(stored, current);
  return match === 'same' || (match === 'plausible' && stored.uuid === current.uuid);
}

/** Compares a guest with what the step asked for, because the step may have ended long after its task. */
async function isAsRequested(
  { op, node, options_json: json }: RunItemRecord,
  kind: 'qemu' | 'lxc',
  current: GuestIdentity,
  api: ClusterApi,
): Promise<boolean> {
  const { name, backup } = optionsSchema.safeParse(parseJson(json ?? 'null')).data ?? {};
  if (op === 'clone') return name === undefined || name === current.name;
  if (op !== 'restore' || node === null || backup === undefined) return true;
  const saved = await readSavedContent(api, node, kind, backup);
  return typeof saved !== 'object' || compareIdentities(saved.identity, current) !== 'different';
}
