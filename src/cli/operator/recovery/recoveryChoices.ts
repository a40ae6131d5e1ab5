import type { GuestChoices } from '../../../contract/operate/recovery.ts';
import { type RecoveryChoices, recoveryChoicesSchema } from '../../../contract/operate/recovery.ts';
import { parsePlanFile } from '../../../ui/recovery/planFile.ts';
import { CommandError, printNotes, UsageError } from '../../commandLine.ts';
import type { ServerConnection } from '../../serverConnection.ts';
import { parseId } from '../common/operatorCommand.ts';
import { clusterOfNodes } from '../common/targets.ts';
import { formatDiagnostic } from '../documents/planReport.ts';
import { readDocument } from '../documents/readDocument.ts';
import { recoveryCliMessages as messages } from './recoveryCliMessages.ts';

/** The flags of `proxbox recover` that are choices of its plan. */
export interface ChoiceOptions {
  readonly cluster?: string;
  readonly node?: string;
  readonly to?: string;
  readonly storage?: string;
  readonly bridge?: readonly string[];
  readonly backupStorage?: string;
  readonly formerJobs?: true;
  readonly useSharedDisks?: true;
  readonly fromStorage?: string;
  readonly fromBackups?: true;
  readonly overcommitMemory?: true;
  readonly overcommitStorage?: true;
  readonly useExisting?: true;
  readonly start?: true;
  readonly file?: string;
}

/** Reads the choices from a plan file and from the flags, which replace its top-level values. */
export async function readChoices(
  server: ServerConnection,
  vmids: readonly string[],
  options: ChoiceOptions,
): Promise<RecoveryChoices> {
  const { file, node, bridge } = options;
  const saved = file === undefined ? undefined : readPlanFile(file);
  const source =
    options.cluster ?? saved?.source ?? (node && (await clusterOfNodes(server, [node], undefined)));
  if (source === undefined) throw new UsageError(messages.sourceRequired());
  const pairs = bridge?.map((pair) => pair.split('='));
  if (pairs?.some((pair) => pair.length !== 2)) throw new UsageError(messages.invalidBridge());
  const flags = { ...(options.useExisting && { use_existing: true }), ...(options.start && { start: true }) };
  const hasFlags = Object.keys(flags).length > 0;
  if (hasFlags && vmids.length === 0)
    throw new UsageError(messages.vmidsRequired({ option: options.start ? '--start' : '--use-existing' }));
  const entriesOf = (vmid: number): GuestChoices[] => {
    const entries = saved?.guests?.filter((guest) => guest.vmid === vmid) ?? [];
    return (entries.length === 0 ? [{ vmid }] : entries).map((entry) => ({ ...entry, ...flags }));
  };
  const given = Object.entries({
    source,
    source_node: node,
    target: options.to ?? saved?.target ?? source,
    only: vmids.length === 0 ? undefined : vmids.map(parseId),
    guests: hasFlags ? vmids.map(parseId).flatMap(entriesOf) : undefined,
    storage: options.storage,
    bridges: pairs && Object.fromEntries(pairs),
    backup_storage: options.backupStorage,
    former_jobs: options.formerJobs,
    use_shared_disks: options.useSharedDisks,
    from_storage: options.fromStorage,
    from_backups: options.fromBackups,
    overcommit_memory: options.overcommitMemory,
    overcommit_storage: options.overcommitStorage,
  }).filter(([, value]) => value !== undefined);
  const { data, error } = recoveryChoicesSchema.safeParse({ ...saved, ...Object.fromEntries(given) });
  if (data?.use_shared_disks && (data.source_node === undefined || data.target !== data.source))
    throw new UsageError(messages.sharedDisksNeedNode());
  if (error === undefined) return data;
  const [issue] = error.issues;
  throw new UsageError(
    messages.invalidOption({ field: String(issue?.path[0]), reason: issue?.message ?? '' }),
  );
}

/** Prints each error with its line. @throws CommandError */
function readPlanFile(file: string): RecoveryChoices {
  const text = readDocument(file);
  const parsed = parsePlanFile(file, text);
  if (!Array.isArray(parsed)) return parsed;
  printNotes(
    ...parsed.slice(0, 50).map((found) => formatDiagnostic(file, text, { ...found, severity: 'error' })),
  );
  throw new CommandError(messages.invalidFile({ file }));
}
