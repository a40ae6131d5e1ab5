import type { PlanFinding } from '../../contract/intent/plan.ts';
import type { ListedBackup, RestorePreview } from '../../contract/operate/restore.ts';
import { formatGuestLabel } from '../changes/planText.ts';
import { escapeIcons } from '../text/markdown.ts';
import type { PickRow } from './backupItems.ts';
import { restoreViewMessages as messages } from './restoreViewMessages.ts';

/** Builds the list in which the user reviews, changes and confirms a restore. */

/** The settings of a restore that are either on or off. */
export interface RestoreFlags {
  readonly shouldKeepMacs: boolean;
  readonly isDisconnected: boolean;
  readonly shouldStart: boolean;
}

/** By default, the restored guest stays stopped and gets new MAC addresses. */
export const defaultRestoreFlags: RestoreFlags = {
  shouldKeepMacs: false,
  isDisconnected: false,
  shouldStart: false,
};

export type ReviewChoice =
  | 'restore'
  | 'overwrite'
  | 'vmid'
  | 'node'
  | 'storage'
  | keyof RestoreFlags
  | { readonly finding: PlanFinding };

/** Returns whether a finding prevents the restore. An unrecognized verdict counts as blocking. */
export function isBlocking({ verdict }: PlanFinding): boolean {
  return verdict !== 'permitted' && verdict !== 'warning';
}

/**
 * Returns the quick pick rows: the Restore action (omitted if the restore is blocked), the findings and the settings.
 *
 * @param existingGuest the label of the guest that the backup could overwrite
 */
export function reviewRows(
  { kind }: ListedBackup,
  { vmid, name, node, storage, findings }: RestorePreview,
  flags: RestoreFlags,
  existingGuest: string | null,
): PickRow<ReviewChoice>[] {
  const blockers = findings.filter(isBlocking);
  const setting = (value: ReviewChoice, label: string, current: string): PickRow<ReviewChoice> => ({
    label,
    description: escapeIcons(current),
    value,
  });
  const confirmation: PickRow<ReviewChoice> = {
    label: `$(check) ${escapeIcons(messages.restoreAs({ guest: formatGuestLabel({ kind, vmid, name }) }))}`,
    detail: flags.shouldStart ? messages.willStart() : messages.staysStopped(),
    value: 'restore',
  };
  const overwrite = (guest: string): PickRow<ReviewChoice>[] => [
    { label: messages.existingGuest(), value: null },
    {
      label: escapeIcons(messages.overwrite({ guest })),
      detail: messages.overwriteDetail(),
      value: 'overwrite',
    },
  ];
  return [
    ...(blockers.length === 0 ? [confirmation] : blockers.map(findingRow)),
    ...findings.filter((finding) => !isBlocking(finding)).map(findingRow),
    { label: messages.settings(), value: null },
    setting('vmid', messages.vmid(), String(vmid)),
    setting('node', messages.node(), node),
    setting('storage', messages.storage(), storage ?? messages.originalStorages()),
    setting(
      'shouldKeepMacs',
      messages.macAddresses(),
      flags.shouldKeepMacs ? messages.originalAddresses() : messages.newAddresses(),
    ),
    setting(
      'isDisconnected',
      messages.network(),
      flags.isDisconnected ? messages.disconnected() : messages.connected(),
    ),
    setting(
      'shouldStart',
      messages.afterRestore(),
      flags.shouldStart ? messages.running() : messages.stopped(),
    ),
    ...(existingGuest === null ? [] : overwrite(existingGuest)),
  ];
}

/** A quick pick does not wrap text, so the first sentence is the label and the rest is the detail. */
function findingRow(finding: PlanFinding): PickRow<ReviewChoice> {
  const [first = '', ...rest] = finding.message.split(/(?<=\.) /);
  const icon = isBlocking(finding) ? 'error' : finding.verdict === 'warning' ? 'warning' : 'info';
  return {
    label: `$(${icon}) ${escapeIcons(first)}`,
    detail: escapeIcons(rest.join(' ')),
    value: { finding },
  };
}
