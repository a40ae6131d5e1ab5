import { groupBy } from '../../../../base/groupBy.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { orNull } from '../../../../http/orNull.ts';
import { warning } from '../../checks/findings/checkResult.ts';
import { guardScheduledBackups } from '../../checks/guards/backups/jobRules.ts';
import { addSetting, omit } from './addSetting.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { haGroupOf, parseHaArguments, planHaRules, violates } from './haRules.ts';
import { savedIdentityOf, startsAtBoot } from './lostGuests.ts';
import type { JobMember } from './planBackupJobs.ts';
import { planBackupJobs } from './planBackupJobs.ts';
import { addFindings, type NodeLookup, type PlacedDraft, type PlanContext } from './planContext.ts';

/** Plans the settings that are put back after a guest's start. One that cannot be put back does not block the guest. */

/** Adds Start at boot, pools, HA and a backup job to the guests. Rejects with `HttpFailure`. */
export async function planSettings(
  context: PlanContext,
  drafts: readonly PlacedDraft[],
  nodeOf: NodeLookup,
  restoredFrom: ReadonlySet<string>,
): Promise<void> {
  const managed: PlacedDraft[] = [];
  const members: JobMember[] = [];
  for (const draft of drafts) {
    const { guest, backup, existing, start } = draft;
    if (start && startsAtBoot(guest, backup) && existing?.config.values.onboot !== '1')
      await addSetting(context, draft, messages.bootLabel(), [
        { operation: 'set_boot', options: { start_at_boot: true } },
      ]);
    const pool = await planPool(context, draft);
    if (await planHa(context, draft)) managed.push(draft);
    members.push({ draft, guest: { ...guest, ...draft.placement, pool } });
  }
  await planBackupJobs(context, members, restoredFrom);
  for (const group of groupBy(managed, ({ status }) => status).values())
    await planHaRules(context, group, nodeOf);
}

/** Returns the pool that the guest will be in. */
async function planPool(context: PlanContext, draft: PlacedDraft): Promise<string | null> {
  const pool = draft.guest.setup?.pool;
  if (pool == null || draft.existing?.pool != null) return draft.existing?.pool ?? null;
  const { guest, placement, backup, existing } = draft;
  const member = { ...guest, ...placement, ...(!existing && { restoredIdentity: savedIdentityOf(backup) }) };
  const refusal = await orNull(guardScheduledBackups(context.probe, member, { pool }));
  if (refusal !== null) return omit(draft, messages.poolLabel({ pool }), refusal.message) || null;
  const known = (await context.probe.pools()) ?? [];
  const steps = pool
    .split('/')
    .map((_, index, parts) => parts.slice(0, index + 1).join('/'))
    .filter((name) => !known.includes(name))
    .map(
      (name): OperationStep => ({
        operation: 'ensure_pool',
        node: draft.placement.node,
        options: { pool: name },
      }),
    );
  steps.push({ operation: 'set_pool', options: { pool } });
  return (await addSetting(context, draft, messages.poolLabel({ pool }), steps)) ? pool : null;
}

/** Returns whether the guest will be in HA. */
async function planHa(context: PlanContext, draft: PlacedDraft): Promise<boolean> {
  const { setup } = draft.guest;
  if (setup?.isHaManaged !== true) return false;
  if (draft.existing?.isInHa) return true;
  if (!draft.placement.canFailOver)
    return omit(draft, messages.haLabel(), messages.cannotFailOver(), 'storage');
  const { options: saved } = parseHaArguments(setup.haOptions);
  const options: Record<string, unknown> = {};
  // Without a state, the guest keeps its power state.
  if (setup.haState === 'ignored') options.state = 'ignored';
  for (const key of ['max_restart', 'max_relocate'])
    if (saved.has(key)) options[key] = Math.min(100, Number(saved.get(key)));
  if (saved.has('failback') && ((await context.probe.majorVersion()) ?? 0) >= 9) options.failback = false;
  const { name, rule } = haGroupOf(context, draft.guest);
  const fits = rule && !violates(context, rule, draft.guest.vmid, draft.placement.node, () => undefined);
  if (fits) options.group = name;
  else if (name !== '')
    addFindings(draft, warning('setting_omitted', messages.groupOmitted.finding({ name })));
  return addSetting(context, draft, messages.haLabel(), [{ operation: 'add_to_ha', options }]);
}
