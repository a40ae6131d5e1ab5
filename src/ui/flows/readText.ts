import { utcOffsetMinutes } from '../../base/formatTime.ts';
import { toFleetError } from '../../client/clientError.ts';
import type { FleetConnection } from '../../client/connection.ts';
import { routes } from '../../contract/fleet/routes.ts';
import { clusterNameByKey } from '../../domain/fleet/clusterNames.ts';
import { formatFleetError } from '../../domain/text/errorText.ts';
import { nodeJournalMessages } from '../../domain/text/nodeJournalMessages.ts';
import { formatInZone, journalDocument } from '../../domain/text/nodeJournalText.ts';
import { journalText } from '../activity/journalText.ts';
import { formatIntentError } from '../changes/intentErrors.ts';
import { taskLogText, taskTitle } from '../changes/taskLogText.ts';
import type { ComparisonSide } from '../guest/snapshotComparison.ts';
import { formatConfigForDiff, snapshotDisplayName } from '../guest/snapshotComparison.ts';
import type { TextSource } from '../host/textSource.ts';
import { readNodeJournal } from '../node/readNodeJournal.ts';
import { virtualDocumentMessages } from './commandMessages.ts';
import type { FlowContext } from './flowContext.ts';
import type { Server } from './flowServices.ts';

/** The names and contents of the read-only texts that a host shows. */

/** Older entries are available through the export. */
const maxJournalEntries = 500;
/** The lines of a system log on each side of its moment. */
const nodeLogLines = 1_000;

/** Returns the index of the line at which a text opens, or `null` for its top. A system log opens at its moment or its end. */
export function openingLine({ kind }: TextSource, text: string): number | null {
  if (kind !== 'nodeLog') return null;
  const lines = text.trimEnd().split('\n');
  const remark = lines.findIndex((line, index) => index > 0 && line.startsWith('# '));
  return remark < 0 ? lines.length - 1 : remark;
}

/** Returns the file name of a text. */
export function textName(source: TextSource): string {
  switch (source.kind) {
    case 'text':
      return source.name;
    case 'journal':
      return `${source.connectionId} audit journal`;
    case 'taskLog':
      return `${taskTitle(source.upid)}.log`;
    case 'nodeLog': {
      const { node, atMs } = source;
      return atMs === null
        ? nodeJournalMessages.name({ node })
        : nodeJournalMessages.nameWithTime({ node, time: formatInZone(atMs, utcOffsetMinutes(atMs)) });
    }
    case 'snapshot':
      return `${source.vmid} ${snapshotDisplayName(source)}.conf`;
  }
}

/** Fetches a text. On failure, the text is the error message. */
export async function readText(context: FlowContext, source: TextSource): Promise<string> {
  if (source.kind === 'text') return source.content;
  const server = context.server(source.connectionId);
  if (server === undefined) return `${virtualDocumentMessages.connectionDisabled()}\n`;
  if (source.kind === 'snapshot') return readConfig(server, source);
  const { id, name, intent } = server;
  if (source.kind === 'nodeLog')
    return readNodeJournal(
      server.connection,
      { cluster: source.cluster, node: source.node },
      source.atMs,
      nodeLogLines,
    ).then(
      (journal) => journalDocument(journal, clusterNameByKey(context.model, id, source.cluster)),
      (error: unknown) => `# ${formatFleetError(toFleetError(error), { connectionName: name })}\n`,
    );
  try {
    if (source.kind === 'taskLog') {
      const log = await intent.taskLog(source.cluster, source.upid);
      return taskLogText(log, name, clusterNameByKey(context.model, id, source.cluster));
    }
    const { rows, nextBefore } = await intent.audit({ limit: maxJournalEntries });
    return journalText({ connectionName: name, entries: rows, isTruncated: nextBefore !== null });
  } catch (error) {
    return `${formatIntentError(error, name)}\n`;
  }
}

async function readConfig(
  { connection, name: connectionName }: Server,
  side: ComparisonSide,
): Promise<string> {
  try {
    const { config, error } = await readSide(connection, side);
    if (config !== null) return formatConfigForDiff(config);
    return `# ${error === null ? virtualDocumentMessages.configNotReported() : formatFleetError(error, { connectionName })}\n`;
  } catch (error) {
    return `# ${formatFleetError(toFleetError(error), { connectionName })}\n`;
  }
}

async function readSide(connection: FleetConnection, { cluster, vmid, snapshot }: ComparisonSide) {
  if (snapshot !== null)
    return connection.read(routes.guestSnapshot, { params: { cluster, vmid, snapshot } });
  const { config, configError } = await connection.guestDetail(cluster, vmid, 'hour');
  return { config, error: configError };
}
