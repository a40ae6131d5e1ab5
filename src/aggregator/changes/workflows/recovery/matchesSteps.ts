import * as z from 'zod';
import { groupBy } from '../../../../base/groupBy.ts';
import { parseJson } from '../../../../base/parseJson.ts';
import type { RecoveryChoices } from '../../../../contract/operate/recovery.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import type { RecoveryRecord } from '../../../store/repositories/recoveryRepository.ts';
import type { RunItemRecord } from '../../../store/repositories/runRepository.ts';
import type { GuestDraft } from './planContext.ts';

/** Compares choices with a run of version 0.7.0, which stored its guests and steps, but not its choices. */

const optionsSchema = z.object({
  backup: z.string().optional(),
  storage: z.string().optional(),
  /** Of a test restore: the new bridge for each one in the backup. */
  bridges: z.record(z.string(), z.string()).optional(),
  nics: z.array(z.object({ bridge: z.string() })).optional(),
});

/**
 * Whether a run has the guests that the choices select, and does with each what they name. Proposals are not compared,
 * because the run itself changes them, as does a newer backup.
 *
 * @param drafts the plan for these choices.
 */
export function matchesSteps(
  choices: RecoveryChoices,
  drafts: readonly GuestDraft[],
  record: RecoveryRecord,
  items: readonly RunItemRecord[],
): boolean {
  if (record.target !== choices.target || record.sourceNode !== (choices.source_node ?? null)) return false;
  const draftsByVmid = groupBy(drafts, ({ guest }) => guest.vmid);
  const itemsByVmid = groupBy(items, ({ vmid }) => vmid);
  const included = new Set(record.guests.map(({ vmid }) => vmid));
  const leftOut = new Set(record.leftOut.map(({ vmid }) => vmid));
  const isMissing = ({ guest: { vmid }, status }: GuestDraft): boolean =>
    !included.has(vmid) && (status === 'ready' || (status === 'blocked' && !leftOut.has(vmid)));
  return (
    !drafts.some(isMissing) &&
    record.guests.every((stored) =>
      draftsByVmid
        .get(stored.vmid)
        ?.some((draft) =>
          matchesGuest(choices, record, draft, stored, itemsByVmid.get(stored.newVmid) ?? []),
        ),
    )
  );
}

function matchesGuest(
  choices: RecoveryChoices,
  record: RecoveryRecord,
  { guest: { choices: own }, backup }: GuestDraft,
  stored: RecoveryRecord['guests'][number],
  items: readonly RunItemRecord[],
): boolean {
  const optionsOf = (...operations: string[]) => {
    const item = items.find(({ op }) => operations.includes(op));
    return optionsSchema.safeParse(parseJson(item?.options_json ?? 'null')).data;
  };
  const restore = optionsOf('restore', 'test_restore');
  const newBridges = [
    ...Object.values(restore?.bridges ?? {}),
    ...(optionsOf('configure')?.nics ?? []).map(({ bridge }) => bridge),
  ];
  const usedBridges = parseNics(backup?.config.values ?? {}).map(({ bridge }) => bridge);
  const allows = <T>(chosen: T | undefined, done: T): boolean => chosen === undefined || chosen === done;
  return (
    own.skip !== true &&
    (backup?.config.values.template === '1' || allows(own.start, stored.start)) &&
    (record.isDrill || allows(own.new_vmid, stored.newVmid)) &&
    // A copy that already existed has no step that restores it.
    (stored.isRestored ||
      (allows(own.node, stored.node) &&
        allows(own.backup, restore?.backup) &&
        allows(own.storage ?? choices.storage, restore?.storage) &&
        Object.entries({ ...choices.bridges, ...own.bridges }).every(
          ([from, to]) => from === to || !usedBridges.includes(from) || newBridges.includes(to),
        )))
  );
}
