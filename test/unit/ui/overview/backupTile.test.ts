import assert from 'node:assert/strict';
import { ClusterRowCache } from '../../../../src/ui/overview/clusterRowCache.ts';
import { backupTile } from '../../../../src/ui/overview/fleetTotals.ts';
import { commonMessages } from '../../../../src/ui/text/commonMessages.ts';
import { buildCluster } from '../../../support/fleetBuilders.ts';
import { buildGuestFleet } from '../../../support/guestFleet.ts';
import { buildBackups } from '../../../support/overviewFleet.ts';
import { openModel } from '../support.ts';

describe('the backup tile of a cluster that is still being checked', () => {
  for (const [state, value] of [
    ['unknown', commonMessages.checking],
    ['notVisible', commonMessages.unknown],
  ] as const)
    it(`promises a result only if the token may list backups (${state})`, () => {
      const fleet = buildGuestFleet('prod', 6);
      const { model, clock } = openModel({
        c: {
          ...fleet,
          clusters: [buildCluster('prod', { backups: buildBackups({ uncheckedCount: 6 }) })],
          guests: fleet.guests.map((guest) => ({ ...guest, backup: { state, reason: null } })),
        },
      });
      const rows = new ClusterRowCache(model, clock)
        .rows()
        .map((row) => ({ ...row, health: { ...row.health, health: 'loading' as const } }));
      assert.ok(JSON.stringify(backupTile(rows).value).includes(value()));
    });
});
