import { groupBy } from '../../../base/groupBy.ts';
import { plainText } from '../../../base/text.ts';
import { isUnsupportedRoute } from '../../../client/apiCaller.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { hasServerFeature } from '../../../contract/http/serverFeatures.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { operations } from '../../../contract/operate/operations.ts';
import { maxTestedGuests } from '../../../contract/operate/testRestore.ts';
import { canSelfApprove } from '../../changes/approvalRequestStates.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { toPreview } from '../../preview/toPreview.ts';
import { describeTests, testFindings, toTestSteps } from '../../restore/testRestorePlan.ts';
import { testRestoreViewMessages as messages } from '../../restore/testRestoreViewMessages.ts';
import { chooseGuests } from '../chooseGuests.ts';
import type { FlowContext } from '../flowContext.ts';
import { checkClusterAccess, confirmOnCluster } from '../operations/clusterAccess.ts';
import { operationCommandMessages } from '../operations/operationCommandMessages.ts';
import { type RunRequest, startAndTrackRun } from '../operations/trackRun.ts';

/** The Test Restore command. */

const maxListedTests = 12;

/** Tests the newest backup of each selected guest, with one confirmation and one run per cluster. */
export async function testRestore(
  context: FlowContext,
  argument: unknown,
  selection: unknown,
): Promise<void> {
  const { model } = context;
  const ids = await chooseGuests(context, [argument, selection], 'is:guest', messages.selectGuest());
  if (ids.length > maxTestedGuests) throw new UserFacingError(messages.tooMany({ count: maxTestedGuests }));
  const requests: RunRequest[] = [];
  for (const [clusterId, ofCluster] of groupBy(ids, (id) => model.clusterIdOf(id))) {
    const guests = ofCluster.flatMap((id) => model.guest(id) ?? []);
    if (clusterId === undefined || guests.length === 0) continue;
    const request = await confirmTests(context, clusterId, guests);
    if (request !== null) requests.push(request);
  }
  await Promise.all(requests.map((request) => startAndTrackRun(context, request)));
}

async function confirmTests(
  context: FlowContext,
  clusterId: string,
  guests: readonly Guest[],
): Promise<RunRequest | null> {
  const { title, progressTitle } = operations.test_restore;
  const access = await checkClusterAccess(context, clusterId, title, 'test_restore');
  if (access === null) return null;
  const { active, connection, cluster } = access;
  const tests = await context.host
    .progress(messages.planning(), () =>
      active.intent.planTestRestores({ cluster, vmids: guests.map(({ vmid }) => vmid) }),
    )
    .catch((error: unknown) => {
      const name = plainText(connection.name, 60);
      throw new UserFacingError(
        isUnsupportedRoute(error) ? messages.unsupported({ name }) : formatIntentError(error, name),
      );
    });
  const steps = toTestSteps(tests);
  const lines = describeTests(tests, guests);
  const omitted = lines.splice(maxListedTests).length;
  if (omitted > 0) lines.push(messages.more({ count: omitted }));
  if (steps.length === 0) {
    void context.host.notify('warning', lines.join(' '));
    return null;
  }
  const only =
    steps.length === 1
      ? guests.find(({ vmid }) => tests.some((test) => test.vmid === vmid && test.copy))
      : undefined;
  const targetLabel =
    only === undefined ? operationCommandMessages.guestCount({ count: steps.length }) : guestLabel(only);
  const me = context.poller.snapshot(connection.id)?.me;
  const offersDeletion =
    me != null &&
    canSelfApprove(me, cluster) &&
    hasServerFeature(active.connection.capabilities?.version, 'deleteTestCopy');
  const explanation = offersDeletion ? messages.explanationWithDeletion() : messages.explanation();
  const findings = testFindings(tests, guests);
  const nowMs = context.clock.now() - context.model.clockOffsetMs(connection.id);
  const vmids = guests.map(({ vmid }) => vmid);
  const dialog = {
    title: messages.title({ target: targetLabel, cluster: plainText(cluster, 63) }),
    lines: findings === undefined ? [...lines, '', explanation] : [],
    preview: findings && toPreview(findings, { nowMs, vmids, notes: [...lines, explanation] }),
  };
  const count = steps.length;
  const choice = await confirmOnCluster(context, clusterId, dialog, {
    testAndDelete: offersDeletion ? messages.testAndDelete({ count }) : null,
    confirm: offersDeletion ? messages.testAndKeep({ count }) : messages.confirm(),
  });
  if (choice === undefined) return null;
  const chosenSteps = choice === 'testAndDelete' ? toTestSteps(tests, { delete_copy: true }) : steps;
  return { connection, cluster, steps: chosenSteps, progressTitle, targetLabel, isCancellable: true };
}
