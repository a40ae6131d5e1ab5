import type { CommandId } from '../../contract/commandIds.ts';
import { isGuestOperation } from '../../contract/operate/guest/guestOperations.ts';
import { actsOn, type OperationName, operationNames, operations } from '../../contract/operate/operations.ts';
import { guestEdits } from '../drafts/editActions.ts';
import { editMessages } from '../drafts/editMessages.ts';
import type { SearchCommand } from '../host/prompts.ts';
import type { OperationCommand } from '../operations/availability.ts';
import { isHaOperation } from '../operations/operationChecks.ts';
import type { ProxmoxPage } from '../proxmoxUrl.ts';
import { searchMessages as messages } from '../search/searchMessages.ts';

/** Recognizes an action at the start of a search, as in "reboot web-1". */

export interface SearchAction {
  readonly title: string;
  readonly command: CommandId;
  /** The `is:` filter of the records that it applies to. `console` means guests and nodes. */
  readonly subject: 'guest' | 'node' | 'console' | 'storage';
  /** What the user can type instead of the title. */
  readonly aliases: readonly string[];
  /** The operation whose availability the results show. */
  readonly operation?: OperationCommand;
  readonly page?: ProxmoxPage;
  readonly tab?: string;
}

export interface ActionQuery {
  readonly actions: readonly SearchAction[];
  /** The rest of the text, which selects the records. */
  readonly target: string;
}

function declaredActions(operation: OperationName): SearchAction[] {
  const { title, command } = operations[operation];
  if (command === null) return [];
  const aliases = [operation, operation.replace(/_(node|disk)$/, ''), title.replace(/ (Node|Disk)$/, '')];
  if (aliases.includes('reboot')) aliases.push('restart');
  const action = { title, command, aliases };
  if (isGuestOperation(operation) || isHaOperation(operation))
    return [{ ...action, subject: 'guest', operation }];
  if (operation === 'restore' || operation === 'test_restore') return [{ ...action, subject: 'guest' }];
  return actsOn(operation, 'node') ? [{ ...action, subject: 'node', operation }] : [];
}

const action = (
  title: string,
  command: CommandId,
  subject: SearchAction['subject'],
  ...aliases: string[]
): SearchAction => ({ title, command, subject, aliases });

const inProxmox = (
  page: 'firewall' | 'fileRestore' | 'updates',
  subject: SearchAction['subject'],
  ...aliases: string[]
): SearchAction => ({
  ...action(messages[page](), 'proxbox.row.openInProxmox', subject, page, ...aliases),
  page,
});

/** The words for the edits that users do not call by the name of their setting alone. */
const editAliases: Readonly<Record<string, readonly string[]>> = {
  name: ['rename'],
  cpu: ['cpu', 'cores'],
  memory: ['memory', 'ram'],
  iso: ['iso', 'mount iso', 'mount', 'eject'],
  cloudInit: ['cloudinit', 'cloud-init'],
  devices: ['devices', 'usb', 'pci', 'add usb'],
};

const searchActions: readonly SearchAction[] = [
  ...operationNames.flatMap(declaredActions),
  // An operation already resizes disks.
  ...Object.entries(guestEdits).flatMap(([setting, { title, command }]) =>
    setting === 'disk' ? [] : action(title, command, 'guest', ...(editAliases[setting] ?? [setting])),
  ),
  action(editMessages.editHardware(), 'proxbox.guest.editHardware', 'guest', 'edit'),
  action(messages.console(), 'proxbox.row.openConsole', 'console', 'console', 'shell'),
  action(messages.ssh(), 'proxbox.row.openSsh', 'console'),
  action(messages.upload(), 'proxbox.storage.upload', 'storage', 'upload'),
  action(messages.history(), 'proxbox.cluster.timeline', 'console', 'history', 'tasks'),
  {
    ...action(messages.systemLog(), 'proxbox.openNode', 'node', 'log', 'logs', 'syslog', 'system log'),
    tab: 'log',
  },
  action(messages.rollBack(), 'proxbox.guest.rollBack', 'guest'),
  action(messages.delete(), 'proxbox.guest.delete', 'guest'),
  action(messages.drain(), 'proxbox.node.drain', 'node'),
  action(messages.freeSpace(), 'proxbox.storage.freeSpace', 'storage'),
  inProxmox('firewall', 'console'),
  inProxmox('fileRestore', 'guest', 'restore file'),
  inProxmox('updates', 'node', 'update'),
];

const maxActionWords = 6;

/** Makes "Shut Down" and `shutdown` equal. A hyphen is kept, because it belongs to a name such as `start-service`. */
const normalize = (text: string): string => text.toLowerCase().replace(/[ _…]/g, '');

/** Returns a guest's commands as actions. One that the search already knows keeps its check of availability. */
function guestActions(commands: readonly SearchCommand[]): SearchAction[] {
  return commands
    .filter(({ needsGuest }) => needsGuest)
    .map(({ id, title }) => ({
      ...searchActions.find(({ command, page }) => command === id && page === undefined),
      ...action(title.replace('…', ''), id, 'guest'),
    }));
}

/** Returns the actions with the longest name that starts the text, or `null` if there are none. */
export function parseActionQuery(text: string, commands: readonly SearchCommand[] = []): ActionQuery | null {
  const words = text.trim().split(/\s+/);
  for (let count = Math.min(words.length, maxActionWords); count > 0; count -= 1) {
    const typed = normalize(words.slice(0, count).join(''));
    const isTyped = ({ title, aliases }: SearchAction): boolean =>
      [title, ...aliases].some((name) => normalize(name) === typed);
    const known = searchActions.filter(isTyped);
    const actions = known.length > 0 ? known : guestActions(commands).filter(isTyped);
    if (actions.length > 0) return { actions, target: words.slice(count).join(' ') };
  }
  return null;
}
