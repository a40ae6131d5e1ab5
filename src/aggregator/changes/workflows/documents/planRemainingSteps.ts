import { guestLabel } from '../../../../contract/guestName.ts';
import type { IntentDiff } from '../../../../contract/intent/diff.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import { type CheckedEntry, note, warning } from '../../checks/findings/checkResult.ts';
import type { GuestFacts } from '../../facts/cluster/clusterFacts.ts';
import { documentMessages } from './documentMessages.ts';
import {
  type EntryOperations,
  noOperations,
  type OperationScope,
  planRelocation,
  startOperations,
} from './planOperations.ts';
import type { UnfinishedCreation } from './unfinishedCreations.ts';

/**
 * Plans the migration and the start that the creation of a guest left undone, if its entry still asks for them. What a user
 * has done with the guest since is never undone. If that cannot be determined, a warning names the step instead.
 */
export async function planRemainingSteps(
  vmid: number,
  { payload, proxmox_node: shortNode }: IntentDiff,
  creation: UnfinishedCreation,
  { facts, taskHistory }: OperationScope,
): Promise<EntryOperations[]> {
  const guest = facts.guests.get(vmid);
  if (guest?.node == null || guest.template) return [];
  const { migration } = creation;
  const source = creation.node ?? guest.node;
  const use = await taskHistory.useOf(vmid, [source, guest.node], creation.startSeconds);
  if (use.wasReplaced) return [];
  const isInUse = use.wasOperated || guest.status === 'running';
  const plannedMigrations = guest.node === migration?.target ? 1 : 0;
  // After any other migration, the guest may have run on a node whose tasks were not read.
  const isUntouched = use.isComplete && !isInUse && use.migrationCount <= plannedMigrations;
  const node = String(payload?.node ?? shortNode ?? guest.node);
  const parts: EntryOperations[] = [];
  if (creation.lacksMigration && node !== guest.node && source === guest.node && use.migrationCount === 0) {
    const isManaged = facts.ha.resources?.some(({ sid }) => sid === haSid(guest.kind, vmid)) === true;
    parts.push(
      isUntouched && !isManaged && creation.node !== null
        ? planRelocation(vmid, guest.node, { node, storage: migration?.storage })
        : leftUndone(documentMessages.migrationLeft.finding({ guest: guestLabel(guest), node }), 'node'),
    );
  }
  if (creation.lacksStart && payload?.start === true && !isInUse)
    parts.push(
      isUntouched && parts.every(({ steps }) => steps.length > 0)
        ? firstStart(guest)
        : leftUndone(documentMessages.startLeft.finding({ guest: guestLabel(guest) }), 'start'),
    );
  return parts;
}

/** Names the remaining migration of a blocked entry, which may list a storage or a bridge that only its own node has. */
export function adviseMigration(
  { vmid }: CheckedEntry,
  remaining: readonly EntryOperations[],
): EntryOperations[] {
  const options = remaining
    .flatMap(({ steps }) => steps)
    .find(({ operation }) => operation === 'migrate')?.options;
  if (options === undefined) return [];
  const node = String(options.target);
  const storageFlag = options.storage === undefined ? '' : ` --storage ${options.storage}`;
  const command = `proxbox migrate ${vmid} --target ${node}${storageFlag}`;
  return [leftUndone(documentMessages.migrateFirst.finding({ node, command }), 'node')];
}

function firstStart(guest: GuestFacts): EntryOperations {
  const finding = documentMessages.neverStarted.finding({ guest: guestLabel(guest) });
  return { ...startOperations(guest.vmid, 'stopped'), findings: [note('first_start', finding, 'start')] };
}

function leftUndone(finding: ExplainedFinding, field: string): EntryOperations {
  return { ...noOperations, findings: [warning('creation_unfinished', finding, field)] };
}
