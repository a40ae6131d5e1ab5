import { plainText } from '../../../base/text.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import type { NetBoxUpdate } from '../../../contract/netbox/netboxRoutes.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { driftByCluster } from '../../netbox/clusterDrift.ts';
import type { NetBoxSnapshot } from '../../netbox/netboxPoller.ts';
import { hostOf } from '../../netbox/netboxRows.ts';
import { adoptionText, deletionText } from '../../netbox/previewText.ts';
import { subjectLabel } from '../../netbox/subjectLabel.ts';
import type { FlowContext } from '../flowContext.ts';
import { netboxCommandMessages } from './netboxCommandMessages.ts';
import { chooseReport, chooseTarget } from './netboxTarget.ts';

/** Commands that compare Proxmox with NetBox, and update, adopt or clean up NetBox objects. */

/** Maximum number of objects that a confirmation dialog lists. */
const maxListedObjects = 30;

/** Runs a new comparison between Proxmox and NetBox. */
export async function compareNetBox(context: FlowContext, argument: unknown): Promise<void> {
  const target = await chooseTarget(context, argument);
  if (target === undefined) return;
  const { netbox: poller } = context;
  await context.host.progress(netboxCommandMessages.comparing(), async () => {
    await poller.compare(target.connectionId);
    await poller.refreshObjects();
  });
  const failure = poller.snapshot(target.connectionId)?.failure ?? null;
  if (failure !== null) throw new UserFacingError(failure);
}

/** Writes all differences, or the selected ones, to NetBox after confirmation. */
export async function updateNetBox(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const chosen = await chooseReport(context, argument, selection);
  if (chosen === undefined) return;
  const { snapshot, report, subjects } = chosen;
  const pending = driftByCluster(report, []).flatMap(({ cluster, entries }) =>
    entries.filter(
      ({ subject }) =>
        subjects.length === 0 || subjects.includes(subject) || subjects.includes(`cluster:${cluster}`),
    ),
  );
  if (pending.length === 0)
    throw new UserFacingError(netboxCommandMessages.noDifferences({ host: hostOf(snapshot) }));
  const update = netboxCommandMessages.updateButton();
  const answer = await context.host.ask(
    netboxCommandMessages.updateQuestion({ count: pending.length, host: hostOf(snapshot) }),
    formatList(
      pending.map(
        ({ subject, differences }) =>
          `${subjectLabel(context.model, snapshot.connectionId, subject)}: ${differences.slice(0, 3).join(', ')}`,
      ),
    ),
    { update },
  );
  if (answer !== 'update') return;
  const request = subjects.length === 0 ? {} : { subjects: pending.map(({ subject }) => subject) };
  await sendUpdate(context, snapshot, request);
}

/** Links manually created NetBox objects to their Proxmox counterparts after confirmation. */
export async function adoptInNetBox(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const chosen = await chooseReport(context, argument, selection);
  if (chosen === undefined) return;
  const { snapshot, report, subjects } = chosen;
  const selected = report.possibleMatches.filter(
    ({ subject }) => subjects.length === 0 || subjects.includes(subject),
  );
  // Add the dependencies of the selected objects, transitively, because they must be adopted too.
  const needed = new Set<string | null | undefined>(selected.map(({ name }) => name));
  for (const name of needed)
    needed.add(report.possibleMatches.find((possibleMatch) => possibleMatch.name === name)?.after);
  const possibleMatches = report.possibleMatches.filter(({ name }) => needed.has(name));
  const [first, ...others] = possibleMatches;
  if (first === undefined)
    throw new UserFacingError(netboxCommandMessages.nothingToAdopt({ host: hostOf(snapshot) }));
  const adopt = netboxCommandMessages.adoptButton({ count: possibleMatches.length });
  const answer = await context.host.ask(
    others.length === 0
      ? netboxCommandMessages.adoptOneQuestion({ object: plainText(first.object, 60) })
      : netboxCommandMessages.adoptManyQuestion({ count: possibleMatches.length }),
    [
      formatList(
        possibleMatches.map(
          (possibleMatch) =>
            `${plainText(possibleMatch.object, 80)} (${plainText(possibleMatch.name, 80)}), ${plainText(possibleMatch.origin, 200)}. ${plainText(adoptionText(possibleMatch), 600)}`,
        ),
      ),
      '',
      netboxCommandMessages.adoptDetail(),
    ].join('\n'),
    { adopt },
  );
  if (answer !== 'adopt') return;
  await sendUpdate(context, snapshot, {
    adopt: possibleMatches.map(({ name }) => name),
    subjects: possibleMatches.map(({ subject }) => subject),
  });
}

/**
 * Marks the virtual machines of deleted guests as decommissioning, or deletes them if all are already marked. The
 * aggregator rejects the request unless it affects exactly the objects listed in the dialog.
 */
export async function cleanUpNetBox(context: FlowContext, argument: unknown): Promise<void> {
  const chosen = await chooseReport(context, argument);
  if (chosen === undefined) return;
  const { snapshot, report } = chosen;
  const { orphans, sweepCode } = report;
  if (sweepCode === null)
    throw new UserFacingError(netboxCommandMessages.nothingToCleanUp({ host: hostOf(snapshot) }));
  const unmarked = orphans.filter(({ isMarked }) => !isMarked);
  const shouldDelete = unmarked.length === 0;
  const affected = shouldDelete ? orphans : unmarked;
  const button = shouldDelete ? netboxCommandMessages.deleteButton() : netboxCommandMessages.markButton();
  const answer = await context.host.ask(
    shouldDelete
      ? netboxCommandMessages.deleteQuestion({ count: affected.length, host: hostOf(snapshot) })
      : netboxCommandMessages.markQuestion({ count: affected.length }),
    [
      formatList(
        affected.map(
          (guest) =>
            `${plainText(guest.cluster, 60)}: ${guestLabel({ vmid: guest.vmid, name: guest.object })}${shouldDelete ? `. ${deletionText(guest)}` : ''}`,
        ),
      ),
      '',
      shouldDelete ? netboxCommandMessages.deleteDetail() : netboxCommandMessages.markDetail(),
    ].join('\n'),
    { confirm: button },
  );
  if (answer === 'confirm')
    await sendUpdate(context, snapshot, { sweep: { code: sweepCode, delete: shouldDelete } });
}

async function sendUpdate(
  context: FlowContext,
  snapshot: NetBoxSnapshot,
  request: NetBoxUpdate,
): Promise<void> {
  try {
    await context.netbox.update(snapshot.connectionId, request);
  } catch (error) {
    throw new UserFacingError(formatIntentError(error, snapshot.connectionName));
  }
}

function formatList(lines: readonly string[]): string {
  const omittedCount = lines.length - maxListedObjects;
  return [
    ...lines.slice(0, maxListedObjects),
    ...(omittedCount > 0 ? [netboxCommandMessages.moreObjects({ count: omittedCount })] : []),
  ].join('\n');
}
