import { shellWord } from '../../base/shellLine.ts';
import { joinSentences } from '../../base/text.ts';
import { recoverCommandLine } from '../../contract/config/recoveryCommandLines.ts';
import type { Remedy } from '../../contract/model/alarms/remedy.ts';
import { declarationOf, isGuestOperation } from '../../contract/operate/guest/guestOperations.ts';
import { actsOn, cliCommandOf, type OperationName, operations } from '../../contract/operate/operations.ts';
import { flagOf } from '../../contract/operate/optionDeclarations.ts';
import { findMissingPrivileges } from '../../contract/operate/privileges.ts';
import type { ActionButton, PageAction, PresetOptions } from '../../contract/pages/pageElements.ts';
import type { ClusterEntry } from '../model/fleetRecordLookup.ts';
import type { Alarm } from './alarm.ts';
import { alarmKind } from './alarmKinds.ts';
import { alarmMessages } from './alarmMessages.ts';
import { evidenceMessages } from './evidence/evidenceMessages.ts';
import { vmidOf } from './guestNames.ts';
import { rootEquivalent } from './rootEquivalent.ts';

/** Decides which buttons of a problem are remedies, and describes them for scripts and assistants. */

const remedyKinds: ReadonlySet<PageAction['kind']> = new Set([
  'operate',
  'recover',
  'drain',
  'freeSpace',
  'setRetention',
  'rollingReboot',
  'editGuest',
  'undoSetting',
  'nodeCommand',
  'rootCommand',
  'ignoreMount',
  'ignoreWarnings',
  'markIntended',
  'retireOriginals',
  'dismissLostGuests',
  'confirmGuest',
  'recoverFromBackups',
]);

/** Whether a button changes something or shows a command, rather than only opening a page. */
export function isRemedy({ action }: ActionButton): boolean {
  return remedyKinds.has(action.kind) || (action.kind === 'recoverGuests' && action.usesSharedDisks === true);
}

/** Describes the remedies among these buttons. An operation that would fail again, or that the token cannot run, comes last. */
export function describeRemedies(entry: ClusterEntry, buttons: readonly ActionButton[]): Remedy[] {
  const { record } = entry;
  const wouldFail = ({ action, isPremature = false }: ActionButton): number =>
    Number(
      isPremature ||
        // Only the user knows whether a guest is the same or a node is off, so a script must not try these first.
        action.kind === 'confirmGuest' ||
        (action.kind === 'recoverGuests' && action.usesSharedDisks === true) ||
        (action.kind === 'operate' && findMissingPrivileges(action.operation, record).length > 0),
    );
  // During an outage, the guests may still return, and the target of a recovery is the user's choice.
  const areGuestsLost = buttons.some(({ action }) => action.kind === 'dismissLostGuests');
  return buttons
    .filter(({ isFutile }) => !isFutile)
    .filter((button) => isRemedy(button) || (areGuestsLost && button.action.kind === 'recoverGuests'))
    .flatMap((button) => [button, ...rootEquivalent(entry, button)])
    .sort((a, b) => wouldFail(a) - wouldFail(b))
    .map(({ label, action, isPremature }) => ({
      type: 'operation',
      title: label.replace(/…$/, ''),
      command: null,
      node: null,
      verb: null,
      vmids: [],
      options: {},
      ...describeAction(entry, action),
      ...(isPremature && { advice: evidenceMessages.fixFirst() }),
    }));
}

/** Their fix is outside the software, but they offer to wake a node unless that cannot work. */
const wakingKinds: readonly Alarm['kind'][] = ['nodeLost', 'plannedOutage'];

/** Returns the field `remedies` of a problem. One that can have remedies has the field even while none of them can work. */
export function remediesFieldOf(
  entry: ClusterEntry,
  { kind, actions }: Pick<Alarm, 'kind' | 'actions'>,
): { remedies?: Remedy[] } {
  const remedies = describeRemedies(entry, actions);
  const canHaveAny =
    alarmKind(kind).remedy.type !== 'step' || wakingKinds.includes(kind) || actions.some(isRemedy);
  return canHaveAny || remedies.length > 0 ? { remedies } : {};
}

function describeAction(entry: ClusterEntry, action: PageAction): Partial<Remedy> {
  const proxbox = (name: string, ...words: readonly (string | number)[]): string =>
    ['proxbox', name, '--cluster', ...[entry.record.key, ...words].map(shellWord)].join(' ');
  switch (action.kind) {
    case 'nodeCommand':
      return {
        type: 'command',
        command: action.command,
        node: nameOf(action.id),
        ...(action.advice !== undefined && { advice: action.advice }),
      };
    case 'rootCommand': {
      const own = describeAction(entry, { ...action, kind: 'operate' });
      // Without a `verb`, no script takes it for a second operation to run.
      return {
        ...own,
        type: 'rootCommand',
        verb: null,
        replaces: action.operation,
        command: `${own.command} --as-root`,
      };
    }
    case 'drain':
      return { command: proxbox('drain', nameOf(action.id)), node: nameOf(action.id) };
    case 'freeSpace': {
      const [storage = '', node = null] = nameOf(action.id).split('@');
      return {
        command: proxbox('free-space', storage, ...(node === null ? [] : ['--node', node])),
        node,
        options: { storage },
      };
    }
    case 'setRetention':
      return { command: proxbox('set-retention', action.job), options: { job: action.job } };
    case 'rollingReboot': {
      const nodes = action.nodes.flatMap((node) => ['--node', node]);
      return { command: proxbox('rolling-update start', '--reboot-only', ...nodes) };
    }
    case 'recoverGuests':
      return action.usesSharedDisks
        ? {
            command: proxbox('recover', '--node', nameOf(action.id), '--use-shared-disks'),
            node: nameOf(action.id),
          }
        : { command: recoverCommandLine(entry.record.key) };
    case 'recoverFromBackups':
      return { command: proxbox('recover', '--from-backups') };
    case 'dismissLostGuests':
      return { command: proxbox('dismiss-lost') };
    case 'confirmGuest':
      return { vmids: [vmidOf(action.id)], command: proxbox('confirm-guest', vmidOf(action.id)) };
    case 'retireOriginals':
      return { command: proxbox('retire-originals') };
    case 'ignoreMount': {
      const vmid = vmidOf(action.id);
      // The guest chooses this text, which must not be read as an option.
      const isPlain = /^[^-\p{Cc}]\P{Cc}*$/u.test(action.mountPoint);
      return { vmids: [vmid], command: isPlain ? proxbox('ignore-mount', vmid, action.mountPoint) : null };
    }
    case 'markIntended':
      return {
        vmids: vmidsOf(action.ids),
        command: proxbox('mark-intended', action.advisory, ...vmidsOf(action.ids)),
      };
    case 'ignoreWarnings':
      return { command: `${proxbox('ignore-warning')} -- ${action.texts.map(shellWord).join(' ')}` };
    case 'recover':
      return { vmids: vmidsOf(action.ids), command: proxbox('recover-ha', ...vmidsOf(action.ids)) };
    case 'undoSetting':
      return { vmids: [vmidOf(action.id)] };
    case 'editGuest':
      return { vmids: vmidsOf(action.ids) };
    case 'operate': {
      const { operation: verb, ids, options = {}, followUp } = action;
      if (followUp !== undefined) {
        const [first, second] = [verb, followUp].map((operation) =>
          describeAction(entry, { kind: 'operate', operation, ids, options }),
        );
        return { ...first, followUp, command: `${first?.command} && ${second?.command}` };
      }
      const vmids = vmidsOf(ids);
      const nodeId = ids.find((id) => id.startsWith('node:'));
      const node = nodeId === undefined ? null : nameOf(nodeId);
      const advice = adviceFor(verb, options);
      const flags = (action.options ? null : haFixWords(entry, verb, ids[0])) ?? optionWords(verb, options);
      if (verb === 'create_backup_job' && options.retention === undefined) flags.push('--auto-retention');
      const command = proxbox(cliCommandOf(verb), ...subjectWords(verb, ids, vmids), ...flags);
      return { verb, vmids, node, options, command, ...(advice !== null && { advice }) };
    }
    default:
      return {};
  }
}

function subjectWords(
  operation: OperationName,
  ids: readonly string[],
  vmids: readonly number[],
): readonly (string | number)[] {
  if (actsOn(operation, 'cluster')) return [];
  if (!actsOn(operation, 'guest', 'newGuest', 'haResource')) return ids.map(nameOf);
  const isSingle = isGuestOperation(operation) && declarationOf(operation).singleGuestReason !== undefined;
  return vmids.length === 0 || (vmids.length > 1 && isSingle) ? ['GUEST'] : vmids;
}

function optionWords(operation: OperationName, presets: PresetOptions): string[] {
  return Object.entries(operations[operation].options).flatMap(([name, option]) => {
    if (option.isOptional && !(name in presets)) return [];
    const flag = flagOf(name, option);
    return [...(flag === null ? [] : [flag]), presets[name] ?? name.toUpperCase()];
  });
}

/** Returns the flag that fixes an HA problem, where the required options do not determine it. */
function haFixWords(
  { record, connection }: ClusterEntry,
  operation: OperationName,
  id = '',
): string[] | null {
  if (operation === 'set_ha_state') return ['--state', 'started'];
  if (operation === 'change_ha_resource') return ['--group', 'GROUP'];
  if (operation !== 'change_ha_rule') return null;
  const rule = connection.connection.store.list('rules').get(`rule:${record.key}/${nameOf(id)}`);
  return rule?.kind === 'resourceAffinity' ? null : ['--nodes', 'NODES'];
}

/** A view shows the same in the operation's preview, which a script may never read. */
function adviceFor(operation: OperationName, { storage, retention }: PresetOptions): string | null {
  if (operation === 'add_to_backup_job' || operation === 'enable_backup_job')
    return alarmMessages.jobMayKeepAll();
  if (operation === 'change_ha_rule' || operation === 'change_ha_group')
    return alarmMessages.listCommandAdvice();
  if (operation !== 'create_backup_job') return null;
  return joinSentences(
    storage === undefined ? alarmMessages.chooseJobStorage() : null,
    retention === undefined ? alarmMessages.newJobKeepsAll() : null,
    alarmMessages.newJobPrunes(),
  );
}

const nameOf = (id: string): string => id.slice(id.lastIndexOf('/') + 1);
const vmidsOf = (ids: readonly string[]): number[] => ids.filter((id) => id.startsWith('guest:')).map(vmidOf);
