import * as z from 'zod';
import type { NetBoxReport } from '../../../contract/netbox/netboxReport.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import type { NetBoxSnapshot } from '../../netbox/netboxPoller.ts';
import { hostOf, type NetBoxTarget, parseRowId } from '../../netbox/netboxRows.ts';
import { rowIdsOf } from '../commandArguments.ts';
import type { FlowContext } from '../flowContext.ts';
import { netboxCommandMessages } from './netboxCommandMessages.ts';

/** Determines which server and objects a NetBox command applies to. */

const targetSchema = z.object({ connectionId: z.string().min(1), subjects: z.array(z.string()) });

/** The objects that a command applies to, and the differences between Proxmox and NetBox. */
export interface SelectedReport {
  readonly snapshot: NetBoxSnapshot;
  readonly report: NetBoxReport;
  /** An empty list selects all objects. */
  readonly subjects: readonly string[];
}

/** Returns the command's target together with its differences. Runs a comparison first if there is no result yet. */
export async function chooseReport(
  context: FlowContext,
  argument: unknown,
  selection?: unknown,
): Promise<SelectedReport | undefined> {
  const target = await chooseTarget(context, argument, selection);
  if (target === undefined) return undefined;
  const { netbox: poller } = context;
  const { connectionId, subjects } = target;
  if (poller.snapshot(connectionId)?.driftReport === null)
    await context.host.progress(netboxCommandMessages.comparing(), () => poller.compare(connectionId));
  const snapshot = poller.snapshot(connectionId);
  if (snapshot === undefined) throw new UserFacingError(netboxCommandMessages.noLongerConfigured());
  const { driftReport, failure } = snapshot;
  if (driftReport === null)
    throw new UserFacingError(
      failure ?? netboxCommandMessages.comparisonInProgress({ host: hostOf(snapshot) }),
    );
  return { snapshot, report: driftReport, subjects };
}

/** Returns the target passed by a page or by rows of the view. Otherwise prompts for a server if several use NetBox. */
export async function chooseTarget(
  context: FlowContext,
  argument: unknown,
  selection?: unknown,
): Promise<NetBoxTarget | undefined> {
  return targetOf(argument, selection) ?? (await pickServer(context));
}

function targetOf(argument: unknown, selection: unknown): NetBoxTarget | null {
  const parsedTarget = targetSchema.safeParse(argument);
  if (parsedTarget.success) return parsedTarget.data;
  const rows = rowIdsOf(argument, selection).flatMap((id) => parseRowId(id) ?? []);
  const [first] = rows;
  if (first === undefined) return null;
  const serverRows = rows.filter(({ connectionId }) => connectionId === first.connectionId);
  // A server row selects all of its objects.
  const isAll = serverRows.some(({ subject }) => subject === undefined);
  return {
    connectionId: first.connectionId,
    subjects: isAll ? [] : serverRows.flatMap(({ subject }) => subject ?? []),
  };
}

async function pickServer(context: FlowContext): Promise<NetBoxTarget | undefined> {
  const { netbox: poller } = context;
  await poller.refresh();
  const [only, ...others] = poller.snapshots;
  if (only === undefined) throw new UserFacingError(netboxCommandMessages.notConfigured());
  if (others.length === 0) return { connectionId: only.connectionId, subjects: [] };
  const items = poller.snapshots.map((snapshot) => ({
    label: hostOf(snapshot),
    description: snapshot.connectionName,
    target: { connectionId: snapshot.connectionId, subjects: [] },
  }));
  return (await context.host.pick(items, { placeHolder: netboxCommandMessages.selectServer() }))?.target;
}
