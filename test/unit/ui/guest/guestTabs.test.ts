import assert from 'node:assert/strict';
import { failedBackupSchema } from '../../../../src/contract/model/storage/failedBackup.ts';
import type { OperationName } from '../../../../src/contract/operate/operations.ts';
import { downGuestMessages } from '../../../../src/domain/effective/displayedStateMessages.ts';
import { backupStateMessages } from '../../../../src/domain/states/backupStateMessages.ts';
import { guestStateMessages } from '../../../../src/domain/states/guestStateMessages.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { connectionErrorMessages } from '../../../../src/domain/text/connectionErrorMessages.ts';
import { operationButton } from '../../../../src/domain/text/operationButtons.ts';
import { taskNameMessages } from '../../../../src/domain/text/taskNameMessages.ts';
import { emptyFactsResult, networkFacts } from '../../../../src/ui/guest/guestFactsPart.ts';
import { guestPageMessages as messages } from '../../../../src/ui/guest/guestPageMessages.ts';
import { availabilityMessages } from '../../../../src/ui/operations/availabilityMessages.ts';
import { lineText, pageText } from '../../../../src/ui/pages/pageText.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { buildCopy, buildCoverage } from '../../../support/backupFixtures.ts';
import { buildError, buildOfflineNode, builtAtMs } from '../../../support/fleetBuilders.ts';
import { type GuestPageSetup, openGuestFixture } from '../../../support/guestPageFixture.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

const open = async (setup: GuestPageSetup = {}, tab = 'summary') =>
  (await openGuestFixture(setup)).select(tab);
const labelOf = (operation: OperationName): string => operationButton(operation, []).label;

async function tilesOf(setup: GuestPageSetup = {}) {
  return (await open(setup)).blocks.flatMap((block) => (block.kind === 'tiles' ? block.tiles : []));
}

describe('the header of the guest page', () => {
  it('has the power actions that fit the state', async () => {
    for (const [guest, ...power] of [
      [{ status: 'running' }, labelOf('shutdown'), labelOf('reboot')],
      [{ status: 'stopped' }, labelOf('start')],
      [{ status: 'stopped', template: true }, labelOf('clone')],
    ] as const) {
      const { buttons } = await open({ guest });
      assert.deepEqual(
        buttons.map(({ label }) => label),
        [messages.openConsole(), ...power, labelOf('migrate')],
      );
      assert.equal(buttons.filter(({ isPrimary }) => isPrimary).length, 1);
    }
  });

  it('makes Resume the primary action of a paused guest', async () => {
    for (const status of ['paused', 'io-error'] as const) {
      const { buttons } = await open({ guest: { status } });
      assert.deepEqual(
        buttons.filter(({ isPrimary }) => isPrimary).map(({ label }) => label),
        [labelOf('resume')],
      );
    }
  });

  it('offers no edit, rollback or restore on a read-only server', async () => {
    const changesOffered = async (supportsChanges: boolean, tab: string): Promise<boolean> => {
      const content = JSON.stringify(await open({ supportsChanges }, tab), (_key, value) =>
        typeof value?.disabledReason === 'string' ? undefined : value,
      );
      return /"kind":"editGuest"|"name":"(?:restore|rollBack)"/.test(content);
    };
    for (const tab of ['hardware', 'snapshots', 'backups'])
      assert.deepEqual(
        [await changesOffered(true, tab), await changesOffered(false, tab)],
        [true, false],
        tab,
      );
  });

  it('has the address, and the age of the newest usable backup', async () => {
    const coverage = buildCoverage(101, { usableMs: builtAtMs - 50 * 3_600_000 });
    assert.match(lineText((await open({ backups: { coverage } })).state), /192\.0\.2\.21 .*\b2d\b/);
  });

  it('marks a backup that is at risk, and leaves the one explanation to the summary', async () => {
    const coverage = buildCoverage(101, {
      copies: [buildCopy('pbs'), buildCopy(null, { behindSinceMs: builtAtMs })],
    });
    const content = await open({ backups: { coverage } });
    assert.ok(
      [...content.state].some(
        (span) => typeof span !== 'string' && 'state' in span && span.state.tone === 'warn',
      ),
    );
    assert.equal(pageText(content).split(coverage.problems?.[0] ?? assert.fail()).length, 2);
  });

  it('shows the power state of a locked guest, followed by the lock', async () => {
    const { state } = await open({ guest: { lock: 'backup' } });
    assert.deepEqual(
      [...state]
        .flatMap((span) => (typeof span !== 'string' && 'state' in span ? [span.state.code] : []))
        .slice(0, 2),
      [guestStateMessages.running.code, guestStateMessages.locked.code],
    );
  });

  it('says once that the cluster is read-only, and keeps the reasons in tooltips', async () => {
    const content = await open({ isWritable: false });
    assert.equal(pageText(content).split(commonMessages.readOnly()).length, 2);
    for (const { disabledReason, isReasonShownElsewhere } of content.buttons)
      assert.deepEqual(
        [disabledReason, isReasonShownElsewhere],
        [availabilityMessages.clusterReadOnly({ cluster: 'prod' }), true],
      );
    assert.doesNotMatch(pageText(await open()), messagePattern(commonMessages.readOnly));
  });

  it('counts snapshots and backups only if all of them are known', async () => {
    const labels = async (setup: GuestPageSetup) =>
      (await open(setup)).tabs?.options.slice(2, 4).map(({ label }) => label);
    const titles = [messages.snapshotsTitle(), messages.backupsTitle()];
    assert.deepEqual(
      await labels({}),
      titles.map((title) => messages.tabWithCount({ title, count: 1 })),
    );
    assert.deepEqual(
      await labels({ detail: { snapshots: null }, backups: { hasAllBackups: false } }),
      titles,
    );
    assert.equal((await labels({ backups: { count: undefined } }))?.[1], titles[1]);
  });
});

describe('the summary of the guest page', () => {
  it('has four charts, with the latest rates', async () => {
    const tiles = await tilesOf();
    assert.deepEqual(
      tiles.map(({ chart }) => chart?.series.length),
      [1, 1, 2, 2],
    );
    assert.equal(tiles[2]?.value, messages.rates({ first: '4 MiB/s', second: '1 MiB/s' }));
  });

  it('does not present old rates as current', async () => {
    const { load } = await openGuestFixture();
    const tiles = await tilesOf({ detail: { load: load.slice(0, 30) } });
    assert.match(String(tiles[2]?.value), messagePattern(messages.averageRates));
  });

  it('does not draw rates that an older server omits', async () => {
    const load = [{ timeSeconds: 1, cpuRatio: 0.5, memoryBytes: 1, maxMemoryBytes: 2 }];
    assert.deepEqual((await tilesOf({ detail: { load } })).slice(2), [
      { label: messages.networkRates(), value: commonMessages.unknown() },
      { label: messages.diskRates(), value: commonMessages.unknown() },
    ]);
  });

  it('names who last changed the guest, and says if tasks may be missing', async () => {
    const lastTask = messagePattern(messages.taskByUser, {
      task: taskNameMessages.reboot(),
      user: /mira.*/,
    });
    assert.match(pageText(await open()), lastTask);
    assert.match(
      pageText(await open({ detail: { tasksError: buildError() } })),
      messagePattern(messages.sectionUnavailable),
    );
  });

  it('says which data an older server does not provide', async () => {
    const error = buildError({ code: 'unsupported' });
    const facts = networkFacts({ ...emptyFactsResult, facts: { value: null, error } });
    assert.deepEqual(
      facts.map(({ value }) => value),
      [messages.notSupportedByServer()],
    );
    assert.match(
      pageText(await open({ detail: { tasksError: error } })),
      messagePattern(connectionErrorMessages.aggregatorLacksData),
    );
  });

  it('warns about a missing backup above the charts', async () => {
    const lead = async (setup: GuestPageSetup) => {
      const content = await open(setup);
      return pageText({
        ...content,
        blocks: content.blocks.slice(
          0,
          content.blocks.findIndex(({ kind }) => kind === 'tiles'),
        ),
      });
    };
    assert.match(await lead({ backups: { backups: [] } }), messagePattern(messages.noBackup));
    assert.doesNotMatch(await lead({}), messagePattern(messages.noBackup));
  });

  it('does not show a backup job as OK if its backups are gone', async () => {
    const jobs = [{ id: 'nightly', state: 'ok', storage: 'pbs' }];
    const coverage = { cluster: 'prod', vmid: 101, state: 'ok', jobs };
    const missing = messagePattern(backupStateMessages.missing);
    assert.match(pageText(await open({ backups: { coverage, backups: [] } }, 'backups')), missing);
    assert.doesNotMatch(pageText(await open({ backups: { coverage } }, 'backups')), missing);
  });
});

describe('the guest page after its node has failed', () => {
  async function openAfterFailure() {
    const guest = { haManaged: 'notManaged', haState: null } as const;
    const { clock, connection, select } = await openGuestFixture({ guest, hasResource: false });
    const before = await select('summary');
    connection.change({ nodes: [buildOfflineNode('pve1', builtAtMs)] });
    await clock.advance(1_000);
    return { before, after: await select('summary') };
  }

  it('shows the guest as down, explains its outcome and disables the console', async () => {
    const { state, banners, buttons } = (await openAfterFailure()).after;
    const [title] = state;
    assert.ok(typeof title === 'object' && 'state' in title);
    assert.deepEqual([title.state.code, title.state.tone], [downGuestMessages.nodeOffline.code, 'fail']);
    assert.equal(
      banners[0]?.reason,
      `${messages.unmanagedNodeOffline({ node: 'pve1' })} ${messages.restorePrecautions({ node: 'pve1' })}`,
    );
    assert.equal(buttons[0]?.disabledReason, availabilityMessages.guestNodeOffline());
  });

  it('marks the last response of the guest agent as outdated', async () => {
    const { before, after } = await openAfterFailure();
    const staleReason = `${messages.guestAgent()} ${stateMessages.lastKnown({ state: messages.agentRunning() })}`;
    assert.deepEqual(
      [before, after].map((content) => pageText(content).includes(staleReason)),
      [false, true],
    );
  });
});

describe('the timeline of the guest page', () => {
  it('is polled only while its tab is selected', async () => {
    const { clock, requests, select } = await openGuestFixture();
    assert.ok(!requests.includes('events'));
    await select('timeline');
    assert.ok(requests.includes('events'));
    await select('summary');
    requests.splice(0);
    await clock.advance(20_000);
    assert.deepEqual(requests, []);
  });
});

describe('a backup problem on the guest page', () => {
  const failedBackups = (vmid: number) => [
    failedBackupSchema.parse({
      upid: 'UPID:x',
      node: 'pve1',
      endMs: builtAtMs,
      guests: [{ vmid, reason: 'disk full' }],
    }),
  ];
  const actionsOf = ({ blocks }: Awaited<ReturnType<typeof open>>) =>
    blocks
      .flatMap((block) => (block.kind === 'buttons' ? block.buttons : []))
      .map(({ action }) => (action.kind === 'operate' ? action.operation : action.kind));

  it('has its cause, the task log and a new backup on the Summary and Backups tabs', async () => {
    for (const tab of ['summary', 'backups']) {
      const content = await open({ cluster: { failedBackups: failedBackups(101) } }, tab);
      assert.deepEqual(actionsOf(content).slice(0, 2), ['taskLog', 'backup']);
      assert.match(pageText({ ...content, banners: [] }), /disk full/);
    }
  });

  it('is not shown for the failure of another guest', async () => {
    assert.deepEqual(actionsOf(await open({ cluster: { failedBackups: failedBackups(102) } })), []);
  });

  it('explains a missing backup by the state of the job', async () => {
    for (const [state, cause] of [
      ['ok', backupStateMessages.missingExplanation()],
      ['missing', backupStateMessages.missingExplanation()],
      ['noJob', messages.noJobCause()],
      ['notRun', messages.notRunCause()],
      ['tooOld', messages.tooOldCause()],
    ] as const) {
      const coverage = { cluster: 'prod', vmid: 101, state };
      const content = await open({ backups: { backups: [], count: 0, coverage } });
      assert.ok(pageText(content).includes(cause), state);
      assert.deepEqual(actionsOf(content), ['backup']);
    }
  });

  it('is not assumed while some backups are not visible', async () => {
    assert.deepEqual(actionsOf(await open({ backups: { backups: [], hasAllBackups: false } })), []);
  });
});

describe('the page of a deleted guest', () => {
  it('lists the remaining backups', async () => {
    const { select } = await openGuestFixture({
      guest: { vmid: 102, id: 'guest:prod/102' },
      detail: { guest: null },
    });
    const blockIds = async (tab: string) => (await select(tab)).blocks.map(({ id }) => id);
    assert.deepEqual(await blockIds('summary'), ['notFound']);
    assert.ok((await blockIds('backups')).includes('backups'));
  });
});
