import assert from 'node:assert/strict';
import { routes } from '../../../src/contract/fleet/routes.ts';
import { whatIfSchema } from '../../../src/contract/model/whatIf.ts';
import { alarmColumns } from '../../../src/ui/alarms/alarmCells.ts';
import { AlarmList } from '../../../src/ui/alarms/alarmList.ts';
import type { PageServices } from '../../../src/ui/pages/pageController.ts';
import { failureVerdict } from '../../../src/ui/prediction/failureVerdict.ts';
import { predictionPageMessages } from '../../../src/ui/prediction/predictionPageMessages.ts';
import { perform } from '../../support/alarmLifecycle/scenario.ts';
import { Site } from '../../support/alarmLifecycle/site.ts';
import { crash, minuteMs, wait } from '../../support/alarmLifecycle/steps.ts';
import { clusterKey } from '../../support/alarmSimulation/simulatedCluster.ts';
import { parseResponse } from '../../support/parseResponse.ts';

describe('a single node', () => {
  let site: Site;
  before(async () => {
    site = new Site({ nodes: 1, guests: 2 });
    await site.start();
    await perform(site, [wait(minuteMs), crash(101), wait(minuteMs)]);
  });
  after(() => site.dispose());

  it('has no Cluster column in its alarms', () => {
    const { model } = site.aggregator.alarms;
    const { columns, rows } = new AlarmList({ model } as PageServices, () => undefined).build(
      model.alarms.all(),
      {
        isCompact: false,
      },
    );
    assert.ok(!columns.includes(alarmColumns.cluster));
    assert.equal(rows[0]?.cells.length, columns.length);
  });

  it('is predicted to lose its guests, not its quorum', async () => {
    const body = await site.request('POST', routes.whatIf.path, { cluster: clusterKey, nodes: site.nodes });
    const { tone, headline } = failureVerdict(parseResponse(whatIfSchema, body), true).verdict;
    assert.deepEqual([tone, headline], ['fail', predictionPageMessages.allGuestsDown()]);
  });
});
