import assert from 'node:assert/strict';
import { haStackStateMessages } from '../../../src/domain/states/haStackStateMessages.ts';
import { nodeStateMessages } from '../../../src/domain/states/nodeStateMessages.ts';
import { nodeState } from '../../../src/domain/states/nodeStates.ts';
import { stateText } from '../../../src/domain/states/states.ts';
import {
  buildFleet,
  buildLrm,
  buildMaster,
  buildNode,
  buildOfflineNode,
  builtAtMs,
} from '../../support/fleetBuilders.ts';
import { HaStatusHarness } from '../../support/haStatusHarness.ts';
import { openModel } from './support.ts';

describe('a node that went offline before monitoring started', () => {
  const facts = { resources: 2, clockOffsetMs: 0 };
  const stateLabel = (lastOnlineMs: number | null): string => {
    const node = buildOfflineNode('pve3', builtAtMs - 1_000, { lastOnlineMs });
    return stateText(nodeState(node, facts), builtAtMs, 'duration');
  };

  it('shows a minimum duration', () => {
    assert.equal(stateLabel(null), nodeStateMessages.offlineWithMinimumAge({ age: '1s' }));
    assert.equal(stateLabel(builtAtMs - 600_000), nodeStateMessages.offlineWithMinimumAge({ age: '1s' }));
    const empty = nodeState(buildOfflineNode('pve3', builtAtMs, { lastOnlineMs: null }), {
      ...facts,
      resources: 0,
    });
    const state = nodeStateMessages.offlineWithMinimumAge({ age: '0s' });
    assert.equal(
      stateText(empty, builtAtMs),
      nodeStateMessages.offlineWithDetail({ state, detail: nodeStateMessages.noHaGuests() }),
    );
  });

  it('shows the exact duration if it was online shortly before', () => {
    assert.equal(stateLabel(builtAtMs - 6_000), nodeStateMessages.offlineWithAge({ age: '1s' }));
  });
});

describe('the age of an LRM report', () => {
  const stateOf = (reports: readonly number[], masterSeconds: number): string | undefined => {
    const nodes = reports.map((timestampSeconds, index) =>
      buildNode(`pve${index + 1}`, {
        lrm: buildLrm({ timestampSeconds, state: index === 0 ? 'maintenance' : 'active' }),
      }),
    );
    const cluster = { master: buildMaster({ timestampSeconds: masterSeconds }) };
    const { model } = openModel({ server: { ...buildFleet('prod', cluster), nodes, resources: [] } });
    const page = new HaStatusHarness(model, 'cluster:server.prod').fullContent(builtAtMs);
    return page.tables.nodes.rows.find(({ id }) => id.endsWith('/pve1'))?.cells.lrm?.text;
  };
  const nowSeconds = builtAtMs / 1000;

  it('is measured against the newest other report, not the local clock', () => {
    const behind = nowSeconds - 3_600;
    assert.equal(stateOf([nowSeconds, nowSeconds], nowSeconds), haStackStateMessages.lrmMaintenance());
    assert.equal(stateOf([behind, behind - 3], behind + 2), haStackStateMessages.lrmMaintenance());
  });

  it('marks an LRM as unresponsive if its report is much older than the others', () => {
    assert.notEqual(
      stateOf([nowSeconds - 45, nowSeconds - 3], nowSeconds),
      haStackStateMessages.lrmMaintenance(),
    );
  });
});
