import assert from 'node:assert/strict';
import type { DrainProgress } from '../../../src/contract/model/maintenance.ts';
import type { ClusterSnapshot } from '../../../src/ha/prediction/clusterSnapshot.ts';
import { readinessMessages } from '../../../src/ha/prediction/readinessMessages.ts';
import { drainCountsText, drainStatusText } from '../../../src/ui/prediction/drainStatus.ts';
import { maintenanceReport } from '../../../src/ui/prediction/maintenanceReport.ts';
import {
  blockedCauseMessages,
  drainStatusMessages,
  predictionPageMessages,
} from '../../../src/ui/prediction/predictionPageMessages.ts';
import { buildLrm } from '../../support/fleetBuilders.ts';
import { guest, rule, service, snapshotWith } from '../ha/snapshotBuilders.ts';

const page = (fields: Partial<ClusterSnapshot> = {}, node = 'pve3') =>
  maintenanceReport(snapshotWith(fields), 'prod', node);

const gib = 1024 ** 3;

describe('the maintenance report', () => {
  it('summarizes readiness and the concerns', () => {
    const shown = page();
    assert.deepEqual(shown.verdict, {
      tone: 'warn',
      headline: predictionPageMessages.readyWithConcerns({ node: 'pve3' }),
      details: [],
    });
    assert.deepEqual(
      shown.tiles.map(({ value, detail }) => detail ?? value),
      [
        `${predictionPageMessages.quorumHoldsWithVotes({ votes: 2, needed: 2 })} ${predictionPageMessages.noVotesToSpare()}`,
        predictionPageMessages.resourcesMove({ count: 1 }),
        '0',
      ],
    );
    assert.deepEqual(shown.reasons, [readinessMessages.noSpareVotes({ node: 'pve3' })]);
    assert.deepEqual(
      shown.columns.map(({ node, load }) => [
        node,
        load && [load.beforeBytes, load.afterBytes, load.cpuAfter],
      ]),
      [
        ['pve1', [8 * gib, 12 * gib, null]],
        ['pve2', [8 * gib, 8 * gib, 0.34]],
        ['pve3', null],
      ],
    );
  });

  it('lists a stuck resource first, keeps it on the node and offers no command', () => {
    const shown = page({
      rules: [
        rule('gpu', {
          kind: 'nodeAffinity',
          nodes: [{ name: 'pve3', priority: 0 }],
          resources: ['vm:104'],
          strict: true,
        }),
      ],
      resources: [service(103, 'pve3'), service(104, 'pve3')],
      guests: [guest(103, 'pve3'), guest(104, 'pve3'), guest(200, 'pve3', { haManaged: 'notManaged' })],
    });
    assert.deepEqual(shown.verdict, {
      tone: 'fail',
      headline: predictionPageMessages.blocked({ node: 'pve3' }),
      details: [
        blockedCauseMessages.guest({ guest: 'VM 104 (guest-104)', reason: shown.outcomes[0]?.reason ?? '' }),
      ],
      nextStep: blockedCauseMessages.fixGuests({ count: 1 }),
    });
    assert.deepEqual(
      shown.outcomes.map(({ id, state }) => [id, state.label]),
      [
        ['vm:104', predictionPageMessages.guestStuck()],
        ['vm:200', predictionPageMessages.migratedByDrain()],
        ['vm:103', predictionPageMessages.guestMoves({ node: 'pve1' })],
      ],
    );
    assert.deepEqual(
      shown.outcomes.filter(({ to }) => to === null).map(({ id }) => id),
      ['vm:104', 'vm:200'],
    );
  });

  it('shows drain progress and distinguishes a drained node from a failed one', () => {
    const drain = (fields: Partial<DrainProgress>): DrainProgress => ({
      state: 'draining',
      remainingCount: 5,
      migratingCount: 1,
      stuckCount: 1,
      movedCount: null,
      ...fields,
    });
    assert.equal(
      drainCountsText(drain({})),
      [
        drainStatusMessages.remaining({ count: 5 }),
        drainStatusMessages.moving({ count: 1 }),
        drainStatusMessages.stuck({ count: 1 }),
      ].join(', '),
    );
    assert.equal(
      drainCountsText(drain({ movedCount: 2, migratingCount: 0, stuckCount: 0 })),
      drainStatusMessages.moved({ moved: 2, total: 7 }),
    );
    assert.equal(
      drainCountsText(drain({ remainingCount: null, migratingCount: 0, stuckCount: null })),
      drainStatusMessages.remainingUnknown(),
    );
    const statusText = (state: DrainProgress['state']): string | null =>
      drainStatusText(drain({ state }), 'pve3', 0);
    assert.equal(statusText('inUse'), null);
    assert.equal(statusText('drained'), drainStatusMessages.drained({ node: 'pve3' }));
    assert.equal(
      drainStatusText(drain({ state: 'drained' }), 'pve3', 1),
      drainStatusMessages.stillRunning({ node: 'pve3', count: 1 }),
    );
    assert.equal(statusText('poweredOff'), drainStatusMessages.poweredOff({ node: 'pve3' }));
    assert.equal(statusText('failed'), drainStatusMessages.offlineBeforeDrained({ node: 'pve3', count: 5 }));
    assert.equal(statusText('unknown'), drainStatusMessages.unknown({ node: 'pve3' }));
    const [first, ...others] = snapshotWith().nodes;
    const off = page(
      {
        nodes: [
          ...(first === undefined
            ? []
            : [{ ...first, online: false, haState: 'maintenance', lrm: buildLrm({ state: 'maintenance' }) }]),
          ...others,
        ],
        resources: [service(102, 'pve2')],
      },
      'pve1',
    );
    assert.equal(off.verdict.headline, drainStatusMessages.poweredOff({ node: 'pve1' }));
    assert.equal(off.columns[0]?.state.code, predictionPageMessages.nodePoweredOff.code);
  });

  it('removes control characters from names', () => {
    const shown = page({ resources: [service(103, 'pve3', { name: '<b>\u202eevil</b>\nx' })] });
    assert.doesNotMatch(JSON.stringify(shown.outcomes), /\u202e|\\n/);
  });
});
