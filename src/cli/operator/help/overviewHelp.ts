import { groupBy } from '../../../base/groupBy.ts';
import { helpSection } from '../../commandLine.ts';
import { operatorCommands } from '../commandTable.ts';
import { operatorMessages } from '../common/operatorMessages.ts';
import { helpMessages as messages } from './helpMessages.ts';

/** The front page of `proxbox`, and the groups of its commands. */

type Group = Exclude<keyof typeof messages, 'moreCommands' | 'heading'>;

const frontPage: readonly (readonly [Group, string])[] = [
  ['look', 'status, alarms, guests, nodes, backups, history'],
  ['guests', 'start, shutdown, reboot, snapshot, backup, restore'],
  ['nodes', 'what-if, drain, rolling-update'],
  ['changes', 'plan, apply, approve'],
  ['setup', 'login'],
];

/** The groups in the order of the help. The first match applies, and the other commands act on guests. */
const groupPatterns: readonly (readonly [Group, RegExp])[] = [
  ['look', /^(?:status|clusters|nodes|storages|guests|show|snapshots|runs|history|logs)$/],
  ['alarms', /^(?:alarms|attention|explain|notifications|acknowledge|silences?|unsilence|ignore-.*)$/],
  ['guests', /^delete-snapshot$/],
  ['backups', /backup|^(?:restore|test-restore|delete-test-copies|set-retention|confirm-guest)$/],
  ['storage', /^(?:free-space|delete-volumes|upload|download-.*)$/],
  ['replication', /replicat/],
  ['nodes', /-node$|^(?:what-if|readiness|ok-to-stop|drain|return|rolling-update|start-service)$/],
  ['ha', /-ha\b/],
  ['recovery', /^(?:what-if-lost|recover|dismiss-lost|retire-originals)$/],
  ['changes', /^(?:export|plan|apply|approvals|approve|reject|execute|self-approval)$/],
  ['setup', /^(?:login|servers|use|logout|whoami|access|completion)$/],
];

/** Returns what `proxbox` prints without arguments. */
export function frontPageLines(): string[] {
  return [
    operatorMessages.description(),
    '',
    ...frontPage.map(([group, names]) => `  ${messages[group]().padEnd(9)}${names}`),
    '',
    messages.moreCommands(),
  ];
}

/** Returns all commands with their summaries, in groups. */
export function commandSections(): string {
  const groups = groupBy(
    [...operatorCommands.values()],
    ({ name }) => groupPatterns.find(([, pattern]) => pattern.test(name))?.[0] ?? 'guests',
  );
  return groupPatterns
    .map(([group]) =>
      helpSection(
        messages.heading({ group: messages[group]() }),
        Object.fromEntries((groups.get(group) ?? []).map(({ name, summary }) => [name, summary])),
      ),
    )
    .join('\n');
}
