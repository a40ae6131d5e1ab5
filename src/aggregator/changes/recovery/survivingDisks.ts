import { shellWord } from '../../../base/shellLine.ts';
import { blocked, warning } from '../preflight/findings.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { addFindings, type InspectedDraft, type PlanContext } from './planContext.ts';

/** Finds the disks that have outlived their guest. They have newer data than its backup. */

/** The installer creates these anew. */
const installerStorages = ['local', 'local-lvm', 'local-zfs', 'local-btrfs'];

/** Blocks a lost guest whose disks the target has, unless a backup was chosen. Warns if they may be elsewhere. */
export function checkSurvivingDisks(context: PlanContext, draft: InspectedDraft): void {
  if (draft.existing !== undefined) return;
  const message = findOnRemainingNodes(context, draft) ?? findOrphans(context, draft);
  const report = draft.guest.choices.backup === undefined ? blocked : warning;
  const storages = findUnattached(context, draft).join(', ');
  if (message !== null) addFindings(draft, report('disks_survive', message, 'backup'));
  else if (storages !== '')
    addFindings(draft, warning('disks_may_survive', messages.disksMaySurvive({ storages })));
}

function configPath({ guest: { kind, vmid } }: InspectedDraft, node: string | null): string {
  return shellWord(`/etc/pve/nodes/${node}/${kind === 'qemu' ? 'qemu-server' : 'lxc'}/${vmid}.conf`);
}

function findOnRemainingNodes({ sources }: PlanContext, draft: InspectedDraft): string | null {
  const { listed, node } = draft.guest;
  const best = listed && sources.bestRecovery(listed, draft.backup.listEntry);
  if (best?.kind !== 'sharedDisks' && (best?.kind !== 'replica' || best.newerBackup !== null)) return null;
  const newNode = best.kind === 'replica' ? best.replica.target : 'NODE';
  return messages.disksSurvive({ command: `mv ${configPath(draft, node)} ${configPath(draft, newNode)}` });
}

function findOrphans({ orphans }: PlanContext, draft: InspectedDraft): string | null {
  const { guest, backup } = draft;
  // A storage may have been attached under another name.
  const nameOf = (volume: string) => /^[^:,]+:([^,]+)/.exec(volume)?.[1];
  const known = [
    ...(guest.profile?.disks ?? []).map(({ volume }) => volume),
    ...backup.config.disks.map(({ key }) => backup.config.values[key] ?? ''),
  ].map(nameOf);
  for (const { node, byVmid } of orphans) {
    const volumes = (byVmid.get(guest.vmid) ?? []).flatMap(({ volid }) =>
      known.includes(nameOf(volid)) ? volid : [],
    );
    // `set -C` keeps the command from replacing a guest that gets the VMID in the meantime.
    const command = `(set -C; pvesm extractconfig ${shellWord(backup.listEntry.volume)} | grep -v '^#qmdump' > ${configPath(draft, node)})`;
    if (volumes.length > 0) return messages.orphansSurvive({ node, volumes: volumes.join(', '), command });
  }
  return null;
}

/** Returns the storages of a guest that may have outlived its host, and that the target has not searched. */
function findUnattached({ choices, facts, saved }: PlanContext, { guest, backup }: InspectedDraft): string[] {
  const names = new Set((guest.profile ?? backup.config).disks.flatMap(({ storage }) => storage ?? []));
  const wasReinstalled = guest.listed === undefined;
  return [...names].filter((name) => {
    if (
      choices.source === choices.target &&
      facts.storages.some((row) => row.storage === name && row.available)
    )
      return false;
    return wasReinstalled
      ? !installerStorages.includes(name)
      : saved.storages.some((site) => site.name === name && site.hardware === 'remote');
  });
}
