import { joinSentences } from '../../base/text.ts';
import { operations } from '../../contract/operate/operations.ts';
import { blockerMessage } from '../../contract/operate/preconditions.ts';
import type { ActionButton, PresetOptions } from '../../contract/pages/pageElements.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';
import type { RelatedRecordLookup } from '../model/relatedRecordLookup.ts';
import { operationLabelMessages } from '../text/operationLabelMessages.ts';
import type { Alarm } from './alarm.ts';
import { evidenceMessages as messages } from './evidence/evidenceMessages.ts';
import { vmidOf } from './guestNames.ts';

/** Keeps an alarm from offering a remedy that has just changed nothing, or that needs an offline node. */

/** An attempt that another one would only repeat. */
export type FutileAttempt = { readonly reason: string } & (
  | {
      /** If an operation is futile, so is its command for `root`, but not the reverse. */
      readonly kind: 'operate' | 'rootCommand';
      readonly operation: string;
      readonly vmid: number;
      /** The job or the storage that it has named. */
      readonly place: string | undefined;
      /** Further options with which it has passed its guards. */
      readonly retryOptions?: PresetOptions | undefined;
    }
  | { readonly kind: 'freeSpace'; readonly storage: string; readonly node: string | null }
  | {
      readonly kind: 'recoverGuests';
      /** The guests that have no backup, or whose recovery would endanger other backups. */
      readonly vmids: readonly number[];
      /** Whether the plan has a command that attaches a further storage. */
      readonly canAttach: boolean;
    }
  | { readonly kind: 'setRetention'; readonly job: string }
  | { readonly kind: 'recoverNode'; readonly node: string }
  | { readonly kind: 'recoverFromBackups' }
);

/** The result of one step, from a check or a run. */
export interface StepResult {
  readonly operation: string;
  readonly vmid: number | null | undefined;
  readonly options: unknown;
  readonly isSuccess: boolean;
  readonly reason: string | null;
  readonly message: string | null;
}

/** Returns the job or the storage among the options of an operation. */
export function placeOf(options: unknown): string | undefined {
  const { job, storage } = (options ?? {}) as { readonly job?: unknown; readonly storage?: unknown };
  return [job, storage].find((name) => typeof name === 'string');
}

/** Marks the futile buttons, and says why. An operation on several guests keeps those for which it may work. */
export function withoutFutileRemedies(
  records: RelatedRecordLookup,
  entry: ClusterEntry,
  alarm: Alarm,
  attempts: readonly FutileAttempt[],
): Alarm {
  let note: string | null = null;
  const actions = alarm.actions.map((button): ActionButton => {
    const repeated = attempts.filter((attempt) => repeats(entry, alarm, button, attempt));
    const offline = findOfflineGuests(records, entry.id, button);
    const [attempt] = repeated;
    if (offline.length === 0 && attempt?.kind === 'operate' && attempt.retryOptions !== undefined) {
      note ??= attempt.reason;
      return withOptions(button, attempt.retryOptions);
    }
    const obstacles = [
      ...offline,
      ...repeated.map((attempt) => ({
        vmid: 'vmid' in attempt ? attempt.vmid : null,
        text: messages.wasFutile({ remedy: button.label.replace(/…$/, ''), reason: attempt.reason }),
      })),
    ];
    const [first] = obstacles;
    if (first === undefined) return button;
    note ??= first.text;
    const { action } = button;
    if (action.kind === 'operate' || action.kind === 'rootCommand') {
      const vmids = new Set(obstacles.map(({ vmid }) => vmid));
      const ids = action.ids.filter((id) => !vmids.has(vmidOf(id)));
      if (ids.length > 0) return { ...button, action: { ...action, ids } };
    }
    return { ...button, isPremature: true, isFutile: true };
  });
  return note === null ? alarm : { ...alarm, actions, nextStep: joinSentences(note, alarm.nextStep) };
}

function withOptions(button: ActionButton, options: PresetOptions): ActionButton {
  const { action } = button;
  if (action.kind !== 'operate' && action.kind !== 'rootCommand') return button;
  const { without } = options;
  return {
    ...button,
    ...(action.kind === 'operate' &&
      without && { label: operationLabelMessages.enableJobWithout({ without }) }),
    action: { ...action, options: { ...action.options, ...options } },
  };
}

/** Returns the guests for which a button's operation needs a node that is offline. */
function findOfflineGuests(records: RelatedRecordLookup, clusterId: string, { action }: ActionButton) {
  if (action.kind !== 'operate' && action.kind !== 'rootCommand') return [];
  if (operations[action.operation].preconditions.needsNode !== true) return [];
  const nodes = [...records.index(clusterId).ids.node].map((id) => records.node(id));
  const offline = nodes.filter((node) => node?.online === false);
  // This runs after every poll, and a button can have a thousand guests.
  if (offline.length === 0) return [];
  return action.ids.flatMap((id) => {
    const guest = records.guest(id);
    const node = offline.find((candidate) => candidate?.name === guest?.node);
    return guest && node
      ? { vmid: guest.vmid, text: blockerMessage({ code: 'node_offline', node: node.name }, guest) }
      : [];
  });
}

function repeats(
  { record }: ClusterEntry,
  alarm: Alarm,
  { action }: ActionButton,
  attempt: FutileAttempt,
): boolean {
  switch (attempt.kind) {
    case 'operate':
    case 'rootCommand':
      return (
        (action.kind === attempt.kind || action.kind === 'rootCommand') &&
        action.operation === attempt.operation &&
        // A backup may still work on the storage that the user will choose.
        (placeOf(action.options) ?? (action.operation === 'backup' ? undefined : attempt.place)) ===
          attempt.place &&
        action.ids.some((id) => vmidOf(id) === attempt.vmid)
      );
    case 'freeSpace': {
      if (action.kind !== 'freeSpace') return false;
      const [storage, node = attempt.node] = action.id.slice(action.id.lastIndexOf('/') + 1).split('@');
      return storage === attempt.storage && node === attempt.node;
    }
    case 'setRetention':
      return action.kind === attempt.kind && action.job === attempt.job;
    case 'recoverFromBackups':
      return action.kind === attempt.kind;
    case 'recoverNode':
      return (
        action.kind === 'recoverGuests' &&
        action.usesSharedDisks === true &&
        action.id.endsWith(`/${attempt.node}`)
      );
    case 'recoverGuests':
      return (
        action.kind === 'recoverGuests' &&
        alarm.kind === 'guestsLost' &&
        record.checks?.lostGuests?.every(
          ({ vmid, hasKnownBackup }) =>
            attempt.vmids.includes(vmid) && !(hasKnownBackup && attempt.canAttach),
        ) === true
      );
  }
}
