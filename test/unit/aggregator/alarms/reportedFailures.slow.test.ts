import assert from 'node:assert/strict';
import { apiKeyHeader } from '../../../../src/contract/http/routeDefinition.ts';
import { storageUsageSchema } from '../../../../src/contract/model/storage/storageDetail.ts';
import { fieldReports, playFieldReport } from '../../../support/recordings/playFieldReport.ts';
import { replayKey } from '../../../support/recordings/replay.ts';
import { itWith } from '../../../support/referenceData.ts';

/** For each report: the messages above `info`, and the kinds of the alarms that remain. */
const expectations: Record<string, [messages: string[], alarms: string[]]> = {
  'all-fenced': [['started quorumLost', 'worsened quorumLost'], ['quorumLost']],
  'booted-without-corosync': [['started quorumLost'], ['quorumLost']],
  'corosync-stopped': [['started partitioned'], ['partitioned']],
  'ha-migration-loops': [['started taskFailing'], ['taskFailing']],
  'live-migration': [[], []],
  'migration-fails': [[], ['migrationFailed']],
  'power-cut': [['started unreachable', 'resolved unreachable'], Array(3).fill('nodeRestarted')],
  'qemu-states': [['started guestHalted', 'worsened guestHalted'], ['guestHalted']],
  'start-fails': [['started guestStopped'], ['guestStopped']],
  'unused-storage': [[], ['storageUnused']],
};

/** Returns the response to a request two minutes into a report. */
async function requestDuring(name: string, toPath: (cluster: string) => string): Promise<string> {
  let response: Promise<{ body: string }> | undefined;
  await playFieldReport(name, async ({ app, collector }, elapsedMs) => {
    if (elapsedMs !== 120_000) return;
    const url = toPath(collector.snapshot().clusters[0]?.key ?? '');
    response = Promise.resolve(app.inject({ url, headers: { [apiKeyHeader]: replayKey } }));
  });
  return (await response)?.body ?? '';
}

describe('publicly reported failures', () => {
  for (const [name, expected] of Object.entries(expectations))
    itWith(fieldReports)(`${name} raises only its own alarms`, async () => {
      const { sent, alarms } = await playFieldReport(name);
      const messages = sent.flatMap(({ change, incident: { alarm } }) =>
        alarm.severity === 'info' ? [] : `${change} ${alarm.kind}`,
      );
      assert.deepEqual([messages, alarms.map(({ kind }) => kind)], expected);
    });

  itWith(fieldReports)(
    'ha-states has metrics for the failed resource and the node in maintenance',
    async () => {
      const metrics = await requestDuring('ha-states', () => '/metrics');
      const labels = (name: string, label: string) =>
        [...metrics.matchAll(new RegExp(`^${name}\\{.*\\b${label}="([^"]+)".* 1$`, 'gm'))].map(
          ([, value]) => value,
        );
      assert.deepEqual(labels('proxbox_ha_resource_mismatch', 'sid'), ['vm:101']);
      assert.deepEqual(labels('proxbox_node_maintenance', 'node'), ['pve3']);
    },
  );

  itWith(fieldReports)('leftover-disk distinguishes the leftover from the replica', async () => {
    const body = await requestDuring(
      'leftover-disk',
      (cluster) => `/fleet/clusters/${cluster}/storages/local-zfs/usage?node=pve1`,
    );
    const { consumers } = storageUsageSchema.parse(JSON.parse(body));
    assert.deepEqual(Object.fromEntries(consumers.map(({ vmid, role }) => [vmid, role])), {
      100: undefined,
      101: 'leftover',
      102: 'replica',
    });
  });
});
