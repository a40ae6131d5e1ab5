import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import type { Notice } from '../../../../src/domain/notifications/noticeKinds.ts';
import { tellAtStart } from '../../../../src/domain/notifications/startSummary.ts';
import {
  buildCluster,
  buildFleet,
  buildLostNode,
  buildNode,
  buildResource,
  builtAtMs,
  joinFleets,
} from '../../../support/fleetBuilders.ts';
import { openModel } from '../../ui/support.ts';

/** What is reported at the start over one server. */
async function atStart(
  records: Partial<FleetRecords>,
  over: { isOn?: boolean; watched?: string } = {},
): Promise<Notice[]> {
  const { clock, model } = openModel({ c0: records });
  const reported: Notice[] = [];
  tellAtStart({
    model,
    clock,
    settings: { isOn: () => over.isOn !== false },
    isWatched: (id) => id === over.watched,
    tell: (notice) => reported.push(notice),
  });
  await clock.advance(9_999);
  assert.deepEqual(reported, []);
  await clock.advance(60_000);
  model.dispose();
  return reported;
}

const noQuorum = { quorum: { state: 'notQuorate', votes: 1, margin: -1 } } as const;
const inError = { resources: [buildResource(101, { cluster: 'lab', state: 'error' })] };

describe('the notice at the start', () => {
  it('names what is found failing, the worst first, once', async () => {
    const lab = { ...buildFleet('lab'), ...inError };
    const [reported, ...none] = await atStart(
      joinFleets(buildFleet('prod', noQuorum), lab, buildFleet('edge')),
    );
    assert.deepEqual(none, []);
    assert.equal(
      reported?.text,
      '2 clusters need attention: prod: no quorum 1/3 · 3 guests at risk; guest-101 in error · HA gave up · lab. Look at the HA status of each.',
    );
    assert.deepEqual(
      reported.buttons.map(({ argument }) => argument),
      ['cluster:c0.prod'],
    );
  });

  it('tells a lost node that HA resources wait on, without its seconds', async () => {
    const [reported] = await atStart({
      clusters: [buildCluster()],
      nodes: [buildNode('pve1'), buildLostNode('pve2', builtAtMs)],
      resources: [buildResource(101, { node: 'pve2' })],
    });
    assert.equal(
      reported?.text,
      '1 cluster needs attention: pve2 lost · 1 guest down · prod. Look at the HA status.',
    );
  });

  it('is none when all is well, small by design, switched off or looked at', async () => {
    assert.deepEqual(await atStart(buildFleet('prod')), []);
    const small = { quorum: { votes: 2, expectedVotes: 2, neededVotes: 2, margin: 0 } };
    assert.deepEqual(await atStart(buildFleet('prod', small)), []);
    assert.deepEqual(await atStart(buildFleet('prod', noQuorum), { isOn: false }), []);
    assert.deepEqual(await atStart(buildFleet('prod', noQuorum), { watched: 'cluster:c0.prod' }), []);
  });
});
