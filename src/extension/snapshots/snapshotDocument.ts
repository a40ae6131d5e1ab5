import * as vscode from 'vscode';
import * as z from 'zod';
import { toFleetError } from '../../client/clientError.ts';
import { routes } from '../../contract/routes.ts';
import { formatFleetError } from '../../domain/text/errorText.ts';
import {
  type ComparisonSide,
  formatConfigForDiff,
  snapshotDisplayName,
} from '../../ui/guest/snapshotComparison.ts';
import type { ActiveConnection } from '../connections/connectionRegistry.ts';
import { snapshotScheme } from '../documentSchemes.ts';
import type { Services } from '../services.ts';
import { virtualDocumentMessages } from '../virtualDocumentMessages.ts';

/** The read-only document that shows a guest's configuration, either current or at a snapshot. */

const sideSchema = z.object({
  connectionId: z.string().min(1).max(100),
  cluster: z.string().min(1).max(63),
  vmid: z.number().int().positive(),
  snapshot: z.string().min(1).max(100).nullable(),
});

/** Returns the URI for one side of a snapshot comparison. */
export function snapshotUri(side: ComparisonSide): vscode.Uri {
  const { connectionId, cluster, vmid, snapshot } = side;
  return vscode.Uri.from({
    scheme: snapshotScheme,
    path: `/${vmid} ${snapshotDisplayName(side).replaceAll('/', ' ')}.conf`,
    query: JSON.stringify({ connectionId, cluster, vmid, snapshot }),
  });
}

/** Fetches the document's content. On failure, the content is the error message. */
export async function readSnapshotDocument(services: Services, { query }: vscode.Uri): Promise<string> {
  const side = parseSide(query);
  if (side === null) return `# ${virtualDocumentMessages.invalidSnapshot()}\n`;
  await services.registry.ready;
  const active = services.registry.active.get(side.connectionId);
  if (active === undefined) return `# ${virtualDocumentMessages.connectionDisabled()}\n`;
  const connectionName = active.setting.name;
  try {
    const { config, error } = await readSide(active, side);
    if (config !== null) return formatConfigForDiff(config);
    return `# ${error === null ? virtualDocumentMessages.configNotReported() : formatFleetError(error, { connectionName })}\n`;
  } catch (error) {
    return `# ${formatFleetError(toFleetError(error), { connectionName })}\n`;
  }
}

async function readSide(
  { connection }: Pick<ActiveConnection, 'connection'>,
  { cluster, vmid, snapshot }: ComparisonSide,
) {
  if (snapshot !== null) return connection.read(routes.guestSnapshot, { cluster, vmid, snapshot });
  const { config, configError } = await connection.guestDetail(cluster, vmid, 'hour');
  return { config, error: configError };
}

function parseSide(query: string): ComparisonSide | null {
  try {
    return sideSchema.parse(JSON.parse(query));
  } catch {
    return null;
  }
}
