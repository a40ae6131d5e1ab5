import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { clusterPageKey } from '../../../../src/ui/cluster/clusterPageKey.ts';
import type { FlowContext } from '../../../../src/ui/flows/flowContext.ts';
import { openHaStatus } from '../../../../src/ui/flows/view/openPages.ts';
import { buildFleet, joinFleets } from '../../../support/fleetBuilders.ts';
import { createScriptedHost } from '../../../support/flows/scriptedHost.ts';
import { openModel } from '../support.ts';

const withoutHa = (key: string): FleetRecords => ({
  ...buildFleet(key),
  resources: [],
  guests: [],
  rules: [],
});
const haTab = (key: string) => clusterPageKey({ clusterId: `cluster:demo.${key}`, tab: 'ha' });

/** Runs the command, and returns the keys of the pages that it opens. */
async function openedBy(fleets: readonly FleetRecords[], argument?: string): Promise<string[]> {
  const { model } = openModel({ demo: joinFleets(...fleets) });
  const { host } = createScriptedHost(model, assert.fail, assert.fail);
  const keys: string[] = [];
  host.openPage = async (_type, key) => {
    keys.push(key);
    return { handle: () => undefined };
  };
  await openHaStatus({ model, host } as FlowContext, argument);
  return keys;
}

describe('Open HA Status', () => {
  it('prefers a cluster that uses HA to one whose name sorts first', async () => {
    assert.deepEqual(await openedBy([withoutHa('edge'), buildFleet('prod')]), [haTab('prod')]);
  });

  it('opens the first cluster if none uses HA', async () => {
    assert.deepEqual(await openedBy([withoutHa('edge'), withoutHa('prod')]), [haTab('edge')]);
  });

  it('opens the cluster that it is given, even without HA', async () => {
    const fleets = [withoutHa('edge'), buildFleet('prod')];
    assert.deepEqual(await openedBy(fleets, 'cluster:demo.edge'), [haTab('edge')]);
  });
});
