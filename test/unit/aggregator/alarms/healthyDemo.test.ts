import assert from 'node:assert/strict';
import { withoutFaults } from '../../../../src/simulator/world/defaultWorld/withoutFaults.ts';
import { defaultClusterSpecs } from '../../../../src/simulator/world/defaultWorld.ts';
import { WatchedCluster } from '../../../support/alarmSimulation/watchedCluster.ts';

describe('the healthy demo', () => {
  for (const spec of defaultClusterSpecs(false))
    it(`raises no alarm for ${spec.name}`, async () => {
      const cluster = new WatchedCluster({ customize: ({ name }) => ({ ...withoutFaults(spec), name }) });
      try {
        const raised = new Set<string>();
        await cluster.run(240_000, () => {
          for (const { id } of cluster.alarms()) raised.add(id);
        });
        assert.equal(cluster.engine.model.index(cluster.clusterId).ids.guest.size, spec.guests.length);
        assert.deepEqual([...raised], []);
      } finally {
        await cluster.dispose();
      }
    });
});
