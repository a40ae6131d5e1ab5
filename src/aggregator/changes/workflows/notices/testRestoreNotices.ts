import { groupBy } from '../../../../base/groupBy.ts';
import { joinSentences, plainText } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { Notice } from '../../../alarms/notifications/noticeKinds.ts';
import { notificationTextMessages as messages } from '../../../alarms/notifications/notificationTextMessages.ts';
import type { AnyRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import type { Store } from '../../../store/store.ts';
import { approvalNotice } from './approvalNotice.ts';

/** The notices about test restores: one for the copies of each run, and one for each copy that cannot be stopped. */

const maxListedProblems = 3;
/** How long stopping a copy may take. */
const stopGraceMs = 60_000;

/**
 * Returns one notice per audience for each run that has ended or paused, and has left these pending requests.
 *
 * @param inProgress the requests that their requester may still finish at once.
 */
export async function cleanupNotices(
  runs: Store['runs'],
  pending: readonly AnyRequestRecord[],
  inProgress: ReadonlySet<number>,
): Promise<Notice[]> {
  const notices: Notice[] = [];
  for (const [uuid, requests] of groupBy(pending, (request) => request.run_uuid ?? '')) {
    const found = await runs.find(uuid);
    const oldest = requests.at(-1);
    if (oldest === undefined || (found !== null && found.run.state !== 'done' && !found.run.is_paused))
      continue;
    const tests = found?.items.filter(({ op }) => op === 'test_restore') ?? [];
    const problems = tests.filter(({ outcome }) => outcome !== 'done');
    // The ID must stay the same while the requests are decided one by one.
    const id = Math.min(oldest.id, ...tests.flatMap((test) => test.deletion_request_id ?? []));
    const notice: Notice = {
      ...approvalNotice({ ...oldest, id }),
      subject: oldest.cluster,
      summary: messages.testCopiesWaiting({ count: requests.length }),
      explanation: joinSentences(
        messages.requester({ actor: oldest.requested_by }),
        found && messages.testsPassed({ passed: tests.length - problems.length, count: tests.length }),
        ...problems.slice(0, maxListedProblems).map(({ message }) => message && plainText(message)),
      ),
      nextStep: messages.testCopiesNextStep({ id: oldest.id }),
      guests: requests.flatMap((request) => approvalNotice(request).guests),
    };
    notices.push({ ...notice, audience: 'programs' });
    if (requests.every((request) => inProgress.has(request.id))) continue;
    const count = requests.length;
    const hasPassed = tests.length > 0 && problems.length === 0;
    notices.push({
      ...notice,
      ...(hasPassed && { severity: 'info', summary: messages.testCopiesOfPassedTests({ count }) }),
      ...(count === 1 && { nextStep: messages.testCopyNextStep({ id: oldest.id }) }),
      audience: 'people',
    });
  }
  return notices;
}

/** A test stores its result before it stops its copy, so a step that outlasts its result is waiting to do that. */
export async function runningCopyNotices(
  { runs, restoreTests }: Pick<Store, 'runs' | 'restoreTests'>,
  nowMs: number,
  expireIn: (durationMs: number) => void,
): Promise<Notice[]> {
  const notices: Notice[] = [];
  for (const step of await runs.listUnfinishedTestRestores()) {
    const { cluster, vmid, kind, started_at_ms: startedAtMs } = step;
    if (vmid === null || startedAtMs === null) continue;
    const test = (await restoreTests.list(cluster)).find(
      ({ copyVmid, endedAtMs }) => copyVmid === vmid && endedAtMs >= startedAtMs,
    );
    if (test === undefined || test.stage === 'failed') continue;
    const graceLeftMs = test.endedAtMs + stopGraceMs - nowMs;
    if (graceLeftMs > 0) {
      expireIn(graceLeftMs);
      continue;
    }
    const guest = guestLabel({ kind, vmid });
    notices.push({
      id: `testCopyRunning run:${step.run_uuid}/${step.item_index}`,
      kind: 'testCopyRunning',
      severity: 'warning',
      cluster,
      subject: guest,
      summary: messages.testCopyRunning({ guest }),
      explanation: step.message ?? '',
      nextStep: messages.testCopyRunningNextStep(),
      guests: [],
      sinceMs: test.endedAtMs,
      acknowledgement: null,
    });
  }
  return notices;
}
