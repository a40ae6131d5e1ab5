import assert from 'node:assert/strict';
import type { IntentClient } from '../../../../src/client/intentClient.ts';
import {
  type ApprovalRequest,
  requestComparisonSchema,
} from '../../../../src/contract/intent/approvalRequest.ts';
import { FleetModel } from '../../../../src/domain/fleet/fleetModel.ts';
import { openRequestPage, requestPageKey } from '../../../../src/ui/approvals/requestPage.ts';
import { ChangesPoller } from '../../../../src/ui/changes/changesPoller.ts';
import { requestStateMessages } from '../../../../src/ui/changes/requestStateMessages.ts';
import type { PageController } from '../../../../src/ui/pages/pageController.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { meWith, requestWith } from './approvalRequestSupport.ts';

describe('an open approval request page', () => {
  const address = { connectionId: 'api', requestId: 42 };
  let clock: FakeClock;
  let model: FleetModel;
  let poller: ChangesPoller;
  let page: PageController;
  let listed: ApprovalRequest[];
  let compared: number;
  let commands: [string, unknown][];

  beforeEach(async () => {
    clock = new FakeClock();
    model = new FleetModel(clock);
    listed = [];
    compared = 0;
    commands = [];
    const rows = <Row>(list: readonly Row[]) => Promise.resolve({ rows: list, nextBefore: null });
    const intent = {
      me: () => Promise.resolve(meWith()),
      approvalRequests: ({ states }: { readonly states: readonly string[] }) =>
        rows(listed.filter(({ state }) => states.includes(state))),
      runs: () => rows([]),
      audit: () => rows([]),
      approvalRequest: () =>
        Promise.resolve(requestWith({ state: 'rejected', reject_reason: 'still billed' })),
      compareRequest: () => {
        compared += 1;
        return Promise.resolve(
          requestComparisonSchema.parse({ liveState: 'same', message: '', changes: [] }),
        );
      },
    } as unknown as IntentClient;
    poller = new ChangesPoller({
      clock,
      connections: () => [{ clusterNameOf: (key) => key, id: 'api', name: 'api', intent, isLive: true }],
    });
    const opened = openRequestPage(
      requestPageKey(address),
      {
        model,
        clock,
        run: async (command, argument) => void commands.push([command, argument]),
        copy: async () => undefined,
      },
      poller,
    );
    assert.ok(opened);
    page = opened;
    page.setVisible?.(true);
    await settle();
  });
  afterEach(() => {
    page.dispose();
    poller.dispose();
    model.dispose();
  });

  const text = () => pageText(page.build(clock.now()));

  it('fetches a request that is not in the polled list, then follows the list', async () => {
    assert.match(text(), messagePattern(requestStateMessages.rejected, { reason: 'still billed' }));
    listed = [requestWith()];
    await poller.refresh();
    await settle();
    assert.match(text(), messagePattern(requestStateMessages.needsYourApproval));
  });

  it('repeats the comparison only for an open request on a visible page', async () => {
    assert.equal(compared, 1);
    await clock.advance(60_000);
    await settle();
    assert.equal(compared, 1);
    listed = [requestWith()];
    await poller.refresh();
    await settle();
    assert.equal(compared, 2);
    await clock.advance(20_000);
    await settle();
    assert.ok(compared > 2 && compared <= 4, String(compared));
    page.setVisible?.(false);
    const before = compared;
    await clock.advance(20_000);
    await poller.refresh();
    await settle();
    assert.equal(compared, before);
  });

  it('delegates decisions to the commands, which ask for confirmation', async () => {
    await page.handle({ kind: 'input', name: 'approve', value: '' });
    await page.handle({ kind: 'input', name: 'anything else', value: '' });
    assert.deepEqual(commands, [['proxbox.deletion.approve', address]]);
  });
});
