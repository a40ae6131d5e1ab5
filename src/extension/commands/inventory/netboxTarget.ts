import * as z from 'zod';
import type { NetBoxReport } from '../../../contract/netboxReport.ts';
import type { NetBoxPicture } from '../../../ui/netbox/netboxPoller.ts';
import { hostOf, type NetBoxTarget, targetOfRow } from '../../../ui/netbox/netboxRows.ts';
import type { NetBoxViews } from '../../inventory/netboxViews.ts';
import { withNotice } from '../../messages.ts';
import { chooseOne } from '../../pick.ts';
import { OperatorError, rowIdsOf } from '../commandRegistry.ts';

const targetSchema = z.object({ connectionId: z.string().min(1), subjects: z.array(z.string()) });

/** What of a NetBox a command is about, and how that differs from Proxmox. */
export interface ChosenDifference {
  readonly picture: NetBoxPicture;
  readonly difference: NetBoxReport;
  /** Empty for everything. */
  readonly subjects: readonly string[];
}

/**
 * The server and objects that a command was called on: by a page, by rows of the view, or picked where several servers keep a
 * NetBox. Compared now when nobody did so before.
 */
export async function chooseDifference(
  views: NetBoxViews,
  argument: unknown,
  all?: unknown,
): Promise<ChosenDifference | undefined> {
  const target = await chooseTarget(views, argument, all);
  if (target === undefined) return undefined;
  const { desk } = views;
  const { connectionId, subjects } = target;
  if (desk.picture(connectionId)?.difference === null)
    await withNotice('Comparing Proxmox with NetBox', () => desk.compare(connectionId));
  const picture = desk.picture(connectionId);
  if (picture === undefined) throw new OperatorError('This server keeps no NetBox any more.');
  const { difference, failure } = picture;
  if (difference === null)
    throw new OperatorError(failure ?? `${hostOf(picture)} is being compared. Try again soon.`);
  return { picture, difference, subjects };
}

/** The same without a look at the difference. */
export async function chooseTarget(
  views: NetBoxViews,
  argument: unknown,
  all?: unknown,
): Promise<NetBoxTarget | undefined> {
  return targetOf(argument, all) ?? (await pickServer(views));
}

function targetOf(argument: unknown, all: unknown): NetBoxTarget | null {
  const given = targetSchema.safeParse(argument);
  if (given.success) return given.data;
  const rows = rowIdsOf(argument, all).flatMap((id) => targetOfRow(id) ?? []);
  const [first] = rows;
  if (first === undefined) return null;
  const own = rows.filter(({ connectionId }) => connectionId === first.connectionId);
  // The row of a server stands for everything.
  const isAll = own.some(({ subject }) => subject === undefined);
  return {
    connectionId: first.connectionId,
    subjects: isAll ? [] : own.flatMap(({ subject }) => subject ?? []),
  };
}

async function pickServer({ desk }: NetBoxViews): Promise<NetBoxTarget | undefined> {
  await desk.refresh();
  const [only, ...others] = desk.pictures;
  if (only === undefined)
    throw new OperatorError(
      'No server keeps a NetBox. Run "Proxbox: Connect NetBox…", or name it in the configuration of your aggregator.',
    );
  if (others.length === 0) return { connectionId: only.connectionId, subjects: [] };
  const items = desk.pictures.map((picture) => ({
    label: hostOf(picture),
    description: picture.connectionName,
    target: { connectionId: picture.connectionId, subjects: [] },
  }));
  return (await chooseOne(items, { placeHolder: 'NetBox of which server?' }))?.target;
}
