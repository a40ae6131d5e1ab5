import assert from 'node:assert/strict';
import { Emitter } from '../../../../src/base/event.ts';
import { toDisposable } from '../../../../src/base/lifecycle.ts';
import { FleetModel } from '../../../../src/domain/fleet/fleetModel.ts';
import type { DeskPicture } from '../../../../src/ui/changes/changesPoller.ts';
import type { ConsolePage } from '../../../../src/ui/pages/consolePage.ts';
import { pageText } from '../../../../src/ui/pages/pageText.ts';
import { aboutRun, openPlanPage } from '../../../../src/ui/plans/planPage.ts';
import { FakeClock, settle } from '../../../support/fakeClock.ts';
import { pictureWith, requestWith } from './deletionSupport.ts';
import { buildRun, FakePort } from './support.ts';

/** How the page of a run that asked for a deletion reads, by the request as it is later. */
describe('the page of a run that asked for something', () => {
  const upid = 'UPID:pve1:0001:0002:69200000:qmdestroy:105:root@pam:';
  const place = { connectionId: 'api', runUuid: 'run-1' };
  let clock: FakeClock;
  let model: FleetModel;
  let port: FakePort;
  let changed: Emitter<void>;
  let picture: DeskPicture | undefined;
  let watching: number;
  let ran: [string, unknown][];
  let page: ConsolePage;

  beforeEach(() => {
    clock = new FakeClock();
    model = new FleetModel(clock);
    port = new FakePort();
    changed = new Emitter();
    picture = undefined;
    watching = 0;
    ran = [];
    const opened = openPlanPage(
      aboutRun(place),
      {
        model,
        clock,
        run: async (command, argument) => void ran.push([command, argument]),
        copy: async () => undefined,
      },
      { document: () => null, port: () => port },
      {
        picture: () => picture,
        onDidChange: changed.event,
        watch() {
          watching += 1;
          return toDisposable(() => {
            watching -= 1;
          });
        },
      },
    );
    assert.ok(opened);
    page = opened;
    page.setVisible?.(true);
  });
  afterEach(() => {
    page.dispose();
    model.dispose();
    assert.equal(watching, 0);
  });

  const ended = (results: object) => {
    const run = buildRun(['delete-pending-approval'], { state: 'done', overall: 'succeeded' });
    port.handlers?.onRun({ ...run, results: run.results.map((item) => ({ ...item, ...results })) });
  };
  const know = async (fields: Record<string, unknown>, failure: string | null = null) => {
    picture = pictureWith({ requests: [requestWith({ id: 42, ...fields })], failure });
    changed.fire();
    await settle();
  };
  const text = () => pageText(page.build(clock.now()));

  it('claims nothing about the guest while its request is not read', () => {
    ended({ deletion_request_id: 42, message: 'Deletion request 42 was filed; a second person decides.' });
    assert.match(text(), /asked for/);
    assert.doesNotMatch(text(), /nothing was destroyed|still exists|awaiting/i);
  });

  it('says of a destroy and of a rollback what became of them after the run', async () => {
    ended({ deletion_request_id: 42 });
    const error = 'Proxmox: the disks are gone and the entry is left.';
    for (const [fields, expected] of [
      [{ state: 'pending' }, /needs your decision/],
      [{ state: 'approved', authorizer: 'tom' }, /approved by tom/],
      [{ state: 'rejected', reject_reason: 'still billed' }, /rejected: still billed/],
      [{ state: 'executing' }, /destroying/],
      [{ state: 'succeeded', outcome: 'done' }, /destroyed/],
      [{ state: 'failed', outcome: 'partly_done', error }, /partly destroyed[\s\S]*the entry is left/],
      [{ state: 'succeeded', outcome: 'done', action: 'rollback' }, /rolled back/],
      [{ state: 'approved', authorizer: 'tom', error, action: 'rollback' }, /approved by tom, held up/],
    ] as const) {
      await know(fields);
      assert.match(text(), expected);
      assert.doesNotMatch(text(), /nothing was destroyed|awaiting/i);
    }
  });

  it('shows a request as a memory while its server cannot be read, and opens the log of its task', async () => {
    ended({ deletion_request_id: 42 });
    await know({ state: 'executing', upid }, 'prod-api: no answer.');
    assert.match(text(), /was destroying/);
    await page.handle({ kind: 'input', name: 'openTaskLog', value: '0' });
    assert.deepEqual(ran, [['proxbox.intent.openTaskLog', { connectionId: 'api', cluster: 'prod', upid }]]);
  });

  it('has requests read more often only while it is seen and has asked for something', () => {
    assert.equal(watching, 0);
    ended({ deletion_request_id: 42 });
    assert.equal(watching, 1);
    page.setVisible?.(false);
    assert.equal(watching, 0);
  });
});
