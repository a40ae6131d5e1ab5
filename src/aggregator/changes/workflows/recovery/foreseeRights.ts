import type { OperationName } from '../../../../contract/operate/operations.ts';
import { includesGuest } from '../../checks/guards/backups/jobRetention.ts';
import type { GuestDraft, LostGuest, PlanContext } from './planContext.ts';

/** Stands for the guests in backups that the token cannot list. */
const anyGuest = { vmid: 100, kind: 'qemu', node: null } as const;

/**
 * Records the rights that blocked guests will need. Their steps cannot be planned yet, and each grant would otherwise
 * only reveal the next missing right.
 */
export async function foreseeRights(
  context: PlanContext,
  drafts: readonly GuestDraft[],
  areBackupsHidden: boolean,
): Promise<void> {
  const blocked = drafts.filter(({ status, move }) => status === 'blocked' && move === undefined);
  for (const { guest, placement } of blocked) await checkUsualSteps(context, { ...guest, ...placement });
  if (blocked.some(({ backup }) => backup === undefined) && (areBackupsHidden || context.listings.size === 0))
    await checkBackupAccess(context);
  if (drafts.length === 0 && areBackupsHidden) {
    await checkBackupAccess(context);
    await checkUsualSteps(context, anyGuest);
  }
}

async function checkUsualSteps(
  { rights, choices, isDrill, jobs }: PlanContext,
  guest: Pick<LostGuest, 'vmid' | 'kind' | 'node' | 'setup'>,
): Promise<void> {
  const { pool = null, isHaManaged } = guest.setup ?? {};
  const names: OperationName[] = isDrill ? ['test_restore'] : ['restore', 'start', 'set_boot'];
  if (!isDrill && pool !== null) names.push('ensure_pool', 'set_pool');
  if (!isDrill && isHaManaged) names.push('add_to_ha');
  const hasJob = jobs.some((job) =>
    includesGuest(job, { ...guest, name: null, node: guest.node ?? '', pool }),
  );
  if (!isDrill && !hasJob && choices.backup_storage !== null) {
    names.push('create_backup_job');
    await rights.checkPath('/storage', 'Datastore.Allocate');
  }
  const options = { ...(pool !== null && { pool }) };
  await rights.check(
    names.map((operation) => ({ operation, options })),
    guest,
  );
}

/** Records what a token needs to list backups and to restore them, if it cannot even list them. */
async function checkBackupAccess({ rights }: PlanContext): Promise<void> {
  await rights.checkPath(
    '/vms',
    'VM.Backup',
    'VM.Allocate',
    'VM.PowerMgmt',
    'VM.Config.Options',
    'VM.Config.Network',
    'VM.Config.CDROM',
  );
  await rights.checkPath('/storage', 'Datastore.AllocateSpace');
  await rights.checkPath('/sdn', 'SDN.Use');
}
