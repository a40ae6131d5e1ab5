import * as z from 'zod';
import { type AuditEntry, auditedChangeSchema } from '../../../contract/intent/audit.ts';
import { type HistoryEntry, settingChangeSchema, withoutFreeText } from '../../../contract/model/history.ts';
import { lenientRows, lenientText } from '../../../contract/schemas/lenient.ts';
import { parseUpid } from '../../../pve/upid.ts';
import type { AuditJournal } from '../../store/audit/auditJournal.ts';
import type { OwnChange } from '../guestConfigs/compareSettings.ts';
import { actionSettings } from './actionSettings.ts';

/** Converts entries of the audit journal to entries of the history. */

const detailFields = z.object({
  node: lenientText,
  name: lenientText,
  run_uuid: lenientText,
  /** The action of an approval request. */
  action: lenientText,
  settings: lenientRows(settingChangeSchema),
  /** The changed keys. Entries of earlier releases have no `settings`. */
  changes: lenientRows(z.string()),
  proxmox_users: lenientRows(z.string()),
});
const detailsSchema = detailFields.catch(detailFields.parse({}));

/** Each step of these runs has its own entry. */
const runActions = ['operate', 'intent_apply'];

/** Returns the journal's targets for a guest. */
export function guestTargets(vmid: number): string[] {
  return ['qemu', 'lxc', 'guest'].map((kind) => `${kind}/${vmid}`);
}

/** Returns the UPID of the task that an action started. */
export function upidOf({ outcome }: AuditEntry): string | null {
  return auditedChangeSchema.parse(outcome).upid;
}

/** Converts a journal entry. Returns `null` if other entries say the same. */
export function toHistoryEntry(entry: AuditEntry): HistoryEntry | null {
  const { action, target, result, actor, message } = entry;
  if (action === 'console_close' || (runActions.includes(action ?? '') && result === 'succeeded'))
    return null;
  const details = detailsSchema.parse(entry.details);
  const [, kind, name = ''] = /^(qemu|lxc|guest|node|run)\/(.+)$/.exec(target ?? '') ?? [];
  const isGuest = kind !== 'node' && kind !== 'run' && /^\d+$/.test(name);
  const { upid, outcome } = auditedChangeSchema.parse(entry.outcome);
  const settings = [...details.settings, ...actionSettings(entry)].map(withoutFreeText);
  const [onlyUser, ...otherUsers] = new Set(details.proxmox_users);
  const runUuid = kind === 'run' ? name : details.run_uuid;
  const isOlderUpdate = details.settings.length === 0 && action?.startsWith('intent_update_') === true;
  return {
    id: `journal#${entry.seq}`,
    cluster: entry.cluster ?? '',
    kind: 'action',
    subject: target ?? '',
    vmid: isGuest ? Number(name) : null,
    name: isGuest ? details.name : null,
    node: kind === 'node' ? name : details.node,
    atMs: Math.round((entry.at ?? 0) * 1000),
    afterMs: null,
    endMs: null,
    from: null,
    fromNode: null,
    to: null,
    // The journal records every approval request as `deletion_request_*`.
    detail:
      details.action === null || details.action === 'destroy'
        ? action
        : (action?.replace(/^deletion(?=_request_)/, details.action) ?? null),
    user: upid === null ? (otherUsers.length === 0 ? (onlyUser ?? null) : null) : parseUpid(upid).user,
    result: result === 'succeeded' && outcome === 'waits_for_restart' ? 'pending' : result,
    ...(actor !== null && { actor }),
    ...(message !== null && { message }),
    ...(isOlderUpdate && { message: [details.changes.join(', '), message].filter(Boolean).join(': ') }),
    ...(runUuid !== null && { runUuid }),
    ...(settings.length > 0 && { settings }),
  };
}

/** The journal files this action under the source, not under the guest that it creates. */
export const cloneAction = 'operate_clone';

const cloneSchema = z.object({
  action: z.literal(cloneAction),
  details: z.object({ options: z.object({ name: lenientText }) }),
  outcome: z.object({ new_vmid: z.number(), upid: z.string() }),
});

/** Converts a journal entry for the history of some guests. Returns `null` if it is about none of them. */
export function toGuestHistoryEntry(row: AuditEntry, vmids: readonly number[]): HistoryEntry | null {
  const entry = toHistoryEntry(row);
  if (entry?.vmid == null) return entry;
  const clone = cloneSchema.safeParse(row).data;
  if (clone !== undefined && vmids.includes(clone.outcome.new_vmid))
    return { ...entry, vmid: clone.outcome.new_vmid, name: clone.details.options.name };
  return vmids.includes(entry.vmid) ? entry : null;
}

/** Returns the settings of a guest that the aggregators may have changed since a time, oldest first. */
export async function readOwnChanges(
  journal: AuditJournal,
  cluster: string,
  vmid: number,
  sinceMs: number,
): Promise<OwnChange[]> {
  const { entries } = await journal.list({ cluster, targets: guestTargets(vmid), from: sinceMs / 1000 });
  return entries
    .filter(({ result }) => result !== 'failed' && result !== 'blocked')
    .toReversed()
    .flatMap(({ seq, details }) => {
      const { settings, proxmox_users: users } = detailsSchema.parse(details);
      return settings.map(({ key, after }) => ({ id: `journal#${seq}/${key}`, key, after, users }));
    });
}
