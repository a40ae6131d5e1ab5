import { shellWord } from '../../../base/shellLine.ts';
import type { AccessNeed, RightsCheck } from '../../../contract/access/clusterAccess.ts';
import type { Me } from '../../../contract/intent/identity.ts';
import { cliCommandOf, operationNames, operations } from '../../../contract/operate/operations.ts';
import { describeMissing } from '../../../ui/access/describeCheck.ts';
import { rightsMessages as messages } from '../../../ui/access/rightsMessages.ts';
import { printNotes } from '../../commandLine.ts';
import { confirm } from '../../confirm.ts';
import type { ServerConnection } from '../../serverConnection.ts';

/** Explains all rights that a command lacks, after the aggregator has refused it for the first of them. */

/** What the commands need that are not derived from an operation. */
const commandNeeds: Readonly<Record<string, AccessNeed>> = {
  drain: 'migrate',
  return: 'migrate',
  upload: 'download_iso',
  restore: 'restore',
  recover: 'restore',
  'test-restore': 'test_restore',
  'recover-ha': 'set_ha_state',
  'run-backup-job': 'backup',
  'retire-originals': 'operate_guests',
  'set-retention': 'set_retention',
  'delete-volumes': 'space',
  'delete-backups': 'delete_volumes',
  'thin-backups': 'delete_volumes',
};

interface CommandOptions {
  readonly cluster?: string;
  /** The target of a recovery. */
  readonly to?: string;
  readonly drill?: true;
  readonly yes?: true;
  readonly json?: true;
}

/** Returns what a check lacks, and the commands that provide it. */
export function rightsLines(check: RightsCheck, cluster: string, me: Me): string[] {
  return [...describeMissing(check), ...remedyLines(check, cluster, me)];
}

function remedyLines(check: RightsCheck, cluster: string, me: Me): string[] {
  const { grant, needsWriteAccess, missingPermissions } = check;
  const onServer = (...words: string[]): string => ['proxbox-aggregator', ...words].map(shellWord).join(' ');
  const permissions = [...new Set([...me.permissions, ...missingPermissions])].join(',');
  const limits = (me.clusters ?? []).flatMap((name) => ['--clusters', name]);
  return [
    ...(grant === null
      ? []
      : [
          grant.createsToken ? messages.runForNewToken() : messages.runAsRoot(),
          '',
          ...grant.commands.split('\n'),
          grant.risk,
        ]),
    ...(missingPermissions.length === 0
      ? []
      : [
          messages.keyCommand({
            command: onServer(
              'keys',
              'create',
              '--actor',
              me.actor ?? 'NAME',
              '--permissions',
              permissions,
              ...limits,
            ),
          }),
        ]),
    ...(needsWriteAccess
      ? [messages.writesCommand({ command: onServer('writes', 'enable', '--cluster', cluster) })]
      : []),
  ];
}

/**
 * Prints the rights that a failed command lacks, if any. Resolves to whether the user wants to run it again.
 *
 * @param hasRun whether the command has printed the results of a run, whose steps name their missing privileges.
 */
export async function offerMissingRights(
  server: ServerConnection,
  command: string,
  options: CommandOptions,
  hasRun: boolean,
): Promise<boolean> {
  const { yes, json, drill } = options;
  const isRecovery = command === 'recover';
  const cluster = (isRecovery ? options.to : undefined) ?? options.cluster ?? server.selection.cluster;
  const need =
    commandNeeds[command] ??
    operationNames.find((name) => 'summary' in operations[name].cli && cliCommandOf(name) === command);
  if (need === undefined || cluster === undefined) return false;
  const [basic] = (await server.access.check(cluster, need)) ?? [];
  if (basic?.state !== 'unavailable') return false;
  // A recovery can start with the rights of a restore, but would then end incomplete.
  const [check = basic] =
    (isRecovery && !drill ? await server.access.check(cluster, 'recovery') : null) ?? [];
  printNotes(
    messages.refused({ action: `proxbox ${command}`, cluster }),
    ...(hasRun && !isRecovery && check.grant !== null ? remedyLines : rightsLines)(
      check,
      cluster,
      await server.me(),
    ),
  );
  // This process cannot use a new key.
  if (yes || json || !process.stdin.isTTY || !process.stderr.isTTY || check.missingPermissions.length > 0)
    return false;
  await confirm({ kind: 'modal', title: '', detail: messages.retry(), button: '' }, {});
  return true;
}
