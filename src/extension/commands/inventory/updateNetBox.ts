import { plural } from '../../../base/format.ts';
import { plainText } from '../../../base/text.ts';
import type { NetBoxUpdate } from '../../../contract/netboxRoutes.ts';
import { intentSentence } from '../../../ui/changes/intentErrors.ts';
import { driftByCluster } from '../../../ui/netbox/clusterDrift.ts';
import type { NetBoxPicture } from '../../../ui/netbox/netboxPoller.ts';
import { hostOf } from '../../../ui/netbox/netboxRows.ts';
import { adoptionText, deletionText } from '../../../ui/netbox/previewText.ts';
import type { NetBoxViews } from '../../inventory/netboxViews.ts';
import { askModal, withNotice } from '../../messages.ts';
import { OperatorError } from '../commandRegistry.ts';
import { chooseDifference, chooseTarget } from './netboxTarget.ts';

/** Most objects that a question names one by one. */
const namedObjects = 30;

/** Compares Proxmox with NetBox anew. */
export async function compareNetBox(views: NetBoxViews, argument: unknown): Promise<void> {
  const target = await chooseTarget(views, argument);
  if (target === undefined) return;
  const { desk } = views;
  await withNotice('Comparing Proxmox with NetBox', async () => {
    await desk.compare(target.connectionId);
    await desk.refreshObjects();
  });
  const failure = desk.picture(target.connectionId)?.failure ?? null;
  if (failure !== null) throw new OperatorError(failure);
}

/** Writes the difference to NetBox, or the selected part of it, after a question that names it. */
export async function updateNetBox(views: NetBoxViews, argument: unknown, all: unknown): Promise<void> {
  const chosen = await chooseDifference(views, argument, all);
  if (chosen === undefined) return;
  const { picture, difference, subjects } = chosen;
  const wanted = driftByCluster(difference, []).flatMap(({ cluster, entries }) =>
    entries.filter(
      ({ subject }) =>
        subjects.length === 0 || subjects.includes(subject) || subjects.includes(`cluster:${cluster}`),
    ),
  );
  if (wanted.length === 0) throw new OperatorError(`${hostOf(picture)}: nothing of this differs.`);
  const update = 'Update NetBox';
  const answer = await askModal(
    `Write ${plural(wanted.length, 'object')} to NetBox at ${hostOf(picture)}?`,
    listed(
      wanted.map(
        ({ subject, words }) =>
          `${views.labelOf(picture.connectionId, subject)}: ${words.slice(0, 3).join(', ')}`,
      ),
    ),
    update,
  );
  if (answer !== update) return;
  const request = subjects.length === 0 ? {} : { subjects: wanted.map(({ subject }) => subject) };
  await send(views, picture, request);
}

/** Takes objects that people entered in NetBox for those of Proxmox, after a question that names them. */
export async function adoptInNetBox(views: NetBoxViews, argument: unknown, all: unknown): Promise<void> {
  const chosen = await chooseDifference(views, argument, all);
  if (chosen === undefined) return;
  const { picture, difference, subjects } = chosen;
  const selected = difference.questions.filter(
    ({ subject }) => subjects.length === 0 || subjects.includes(subject),
  );
  // An object can only be adopted together with the ones that it depends on.
  const needed = new Set<string | null | undefined>(selected.map(({ name }) => name));
  for (const name of needed)
    needed.add(difference.questions.find((question) => question.name === name)?.after);
  const questions = difference.questions.filter(({ name }) => needed.has(name));
  const [first, ...others] = questions;
  if (first === undefined) throw new OperatorError(`${hostOf(picture)}: nothing is asked about.`);
  const same = others.length === 0 ? 'It Is the Same' : 'They Are the Same';
  const answer = await askModal(
    others.length === 0
      ? `Is ${plainText(first.object, 60)} in NetBox the one of Proxmox?`
      : `Are these ${questions.length} objects in NetBox those of Proxmox?`,
    [
      listed(
        questions.map(
          (question) =>
            `${plainText(question.object, 80)} (${plainText(question.name, 80)}), ${plainText(question.origin, 200)}. ${plainText(adoptionText(question), 600)}`,
        ),
      ),
      '',
      'Their descriptions, comments, disks, interfaces and addresses stay as entered. The NetBox page lists every change.',
    ].join('\n'),
    same,
  );
  if (answer !== same) return;
  await send(views, picture, {
    adopt: questions.map(({ name }) => name),
    subjects: questions.map(({ subject }) => subject),
  });
}

/**
 * Marks the virtual machines of guests that are gone, or deletes them when all were marked before. The server does it to
 * exactly those that were named here, or refuses.
 */
export async function sweepNetBox(views: NetBoxViews, argument: unknown): Promise<void> {
  const chosen = await chooseDifference(views, argument);
  if (chosen === undefined) return;
  const { picture, difference } = chosen;
  const { gone, sweepCode } = difference;
  if (sweepCode === null)
    throw new OperatorError(`${hostOf(picture)}: NetBox has no guest that is gone from Proxmox.`);
  const unmarked = gone.filter(({ isMarked }) => !isMarked);
  const deletes = unmarked.length === 0;
  const meant = deletes ? gone : unmarked;
  const machines = plural(meant.length, 'virtual machine');
  const button = deletes ? 'Delete from NetBox' : 'Mark as Decommissioning';
  const answer = await askModal(
    deletes
      ? `Delete ${machines} from NetBox at ${hostOf(picture)}?`
      : `Mark ${machines} as decommissioning?`,
    [
      listed(
        meant.map(
          (guest) =>
            `${guest.vmid} ${plainText(guest.object, 80)} (${plainText(guest.cluster, 60)})${deletes ? `. ${deletionText(guest)}` : ''}`,
        ),
      ),
      '',
      deletes
        ? 'This cannot be undone. The NetBox page lists everything that is deleted.'
        : 'Their guests are gone from Proxmox. Once marked, they can be deleted.',
    ].join('\n'),
    button,
  );
  if (answer === button) await send(views, picture, { sweep: { code: sweepCode, delete: deletes } });
}

async function send(views: NetBoxViews, picture: NetBoxPicture, request: NetBoxUpdate): Promise<void> {
  try {
    await views.desk.update(picture.connectionId, request);
  } catch (error) {
    throw new OperatorError(intentSentence(error, picture.connectionName));
  }
}

function listed(lines: readonly string[]): string {
  const more = lines.length - namedObjects;
  return [...lines.slice(0, namedObjects), ...(more > 0 ? [`and ${more} more`] : [])].join('\n');
}
