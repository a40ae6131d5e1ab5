import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { alarmHeadline } from '../../../../src/domain/alarms/alarmText.ts';
import { PredictionMonitor } from '../../../../src/domain/prediction/predictionMonitor.ts';
import {
  buildCluster,
  buildGuest,
  buildNode,
  buildResource,
  type ClusterOverrides,
} from '../../../support/fleetBuilders.ts';
import { onlyConnection, openModel } from '../../ui/support.ts';

/** A sample cluster and a fixture for alarm tests. */

/** Three nodes with a database, a license server and two web servers under HA, and one build machine without HA. */
export const guestNames = { 101: 'db', 102: 'cad-licence', 103: 'web-1', 104: 'web-2', 105: 'ci-runner' };
const nodeByVmid = { 101: 'pve1', 102: 'pve3', 103: 'pve3', 104: 'pve2', 105: 'pve3' };

export function fleet(): Partial<FleetRecords> {
  const vmids = [101, 102, 103, 104, 105] as const;
  return {
    clusters: [buildCluster()],
    nodes: ['pve1', 'pve2', 'pve3'].map((name) => buildNode(name)),
    resources: vmids
      .filter((vmid) => vmid !== 105)
      .map((vmid) => buildResource(vmid, { node: nodeByVmid[vmid], name: guestNames[vmid] })),
    guests: vmids.map((vmid) =>
      buildGuest(vmid, {
        node: nodeByVmid[vmid],
        name: guestNames[vmid],
        ...(vmid === 105 ? { haManaged: 'notManaged', haState: null } : {}),
      }),
    ),
  };
}

/** Opens a healthy cluster with background predictions, for tests that change it and inspect its alarms. */
export async function openAlarmFixture(
  initialRecords: Partial<FleetRecords> = fleet(),
  kind: 'proxmox' | 'demo' = 'proxmox',
) {
  const fixture = openModel({ c0: initialRecords }, { kind });
  const { clock, model } = fixture;
  const monitor = new PredictionMonitor(model, clock);
  await clock.advance(3_000);
  const clusterId = 'cluster:c0.prod';
  /** The alarms of the rules. Advisories have their own tests. */
  const alarms = () => model.alarms.raised(clusterId).filter(({ advisory }) => advisory === undefined);
  return {
    ...fixture,
    clusterId,
    /** Changes the cluster and other records as of now, and waits for the predictions to update. */
    async change(cluster: ClusterOverrides, upserted: Partial<FleetRecords> = {}, removed: string[] = []) {
      const nowMs = clock.now();
      const clusterOverrides = { ...cluster, freshness: { lastSuccessMs: nowMs, ...cluster.freshness } };
      onlyConnection(fixture).change(
        { clusters: [buildCluster('prod', clusterOverrides)], ...upserted },
        removed,
        nowMs,
      );
      await clock.advance(1_000);
    },
    alarms,
    kinds: () => alarms().map(({ kind }) => kind),
    headlines: () => alarms().map((alarm) => alarmHeadline(alarm, clock.now())),
    close(): void {
      monitor.dispose();
      model.dispose();
    },
  };
}
