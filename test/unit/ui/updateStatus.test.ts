import assert from 'node:assert/strict';
import { fleetError } from '../../../src/contract/model/createFleetError.ts';
import type { NodeUpdates } from '../../../src/contract/model/updateStatus.ts';
import { updateMessages as messages } from '../../../src/ui/updates/updateMessages.ts';
import { pendingState, rebootState } from '../../../src/ui/updates/updateStates.ts';
import { builtAtMs } from '../../support/fleetBuilders.ts';
import { buildNodeUpdates, pendingUpdate } from '../../support/updateFixtures.ts';
import { showUpdatesPage } from '../../support/updatePageHarness.ts';

describe('the update state of a node', () => {
  const denied = fleetError('forbidden', 'Permission check failed');
  const cases: readonly [string, Partial<NodeUpdates>, { code: string }][] = [
    ['is up to date if all packages are visible and recent', {}, messages.upToDate],
    ['counts the pending updates', { pending: [pendingUpdate] }, messages.available],
    [
      'is not visible without Sys.Modify',
      { pendingScope: 'main', pendingError: denied },
      messages.notVisible,
    ],
    [
      'is a lower bound without Sys.Modify',
      { pendingScope: 'main', pending: [pendingUpdate] },
      messages.atLeast,
    ],
    ['is not up to date after a failed refresh', { hasRefreshFailed: true }, messages.noneListed],
    [
      'is not up to date with old package lists',
      { refreshedAtMs: builtAtMs - 4 * 864e5 },
      messages.noneListed,
    ],
    ['is not up to date without a known refresh', { refreshedAtMs: null }, messages.noneListed],
    ['reports an interrupted installation', { incompletePackages: ['pve-manager'] }, messages.incomplete],
    [
      'is unknown after a failed read',
      { pendingScope: 'unknown', error: fleetError('timeout', 'late') },
      messages.unknown,
    ],
  ];
  for (const [title, fields, expected] of cases)
    it(title, () => {
      const { code, tone } = pendingState(buildNodeUpdates('pve1', fields), builtAtMs);
      assert.deepEqual([code, tone === 'ok'], [expected.code, expected === messages.upToDate]);
    });

  it('is green only if no reboot is needed', () => {
    const tones = (['notNeeded', 'needed', 'pinned', 'unknown'] as const).map(
      (reboot) => rebootState(buildNodeUpdates('pve1', { reboot })).tone,
    );
    assert.deepEqual(tones, ['ok', 'warn', 'notice', 'unknown']);
  });
});

describe('the Updates page', () => {
  it('counts updates, reboots and unchecked nodes, and names the mixed versions', async () => {
    const { content, text } = await showUpdatesPage();
    assert.equal(content().summary, messages.summary({ updates: 1, reboots: 1, unknown: 1 }));
    assert.ok(text().includes(messages.mixedPveVersions({ versions: '9.1.5, 9.1.4' })), text());
  });

  it('names the privilege that would make the updates of a node visible', async () => {
    const { text } = await showUpdatesPage();
    const nodes = messages.nodeInCluster({ node: 'pve3', cluster: 'prod' });
    assert.ok(
      text().includes(messages.notCheckedReason({ nodes, reason: messages.needsSysModify() })),
      text(),
    );
  });

  it('counts every node as unchecked while the server does not respond', async () => {
    const { content, clock, server } = await showUpdatesPage();
    server.isDown = true;
    await clock.advance(30_000);
    assert.equal(content().summary, messages.summary({ updates: 0, reboots: 0, unknown: 3 }));
  });

  it('forces a new read only on Refresh, and requests nothing while hidden', async () => {
    const { page, input, clock, server } = await showUpdatesPage();
    server.isLoading = true;
    await input('refresh');
    await clock.advance(1_000);
    page.setVisible?.(false);
    await clock.advance(3_600_000);
    assert.deepEqual(server.maxAges, ['60', '0', '600']);
  });
});
