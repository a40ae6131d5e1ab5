import assert from 'node:assert/strict';
import type { PageType } from '../../src/ui/host/pageTypes.ts';
import { eventually } from '../service/harness.ts';
import type { Site } from './consoleHarness.ts';

/**
 * The address of each page, and an element that shows that its data has loaded. Users have released addresses in
 * bookmarks and messages, so never change one.
 */
export const pages: Record<PageType, readonly [address: string, loaded: string]> = {
  'proxbox.overview': ['', '#clusters tbody tr'],
  'proxbox.alarms': ['alarms', '#alarms tbody tr'],
  'proxbox.alarm': ['alarm?id=nodeLost+node:prod/px-04', '#alarm-facts'],
  'proxbox.haStatus': ['cluster?id=cluster:server.prod', 'tbody tr'],
  'proxbox.node': ['node?id=lab/pve1', '.facts'],
  'proxbox.guest': ['guest?id=lab/101', '.facts'],
  'proxbox.guests': ['guests', 'tr[data-id]'],
  'proxbox.backups': ['backups', '.day-strip'],
  'proxbox.dataLoss': ['data-loss?id={"clusterId":"cluster:server.prod"}', 'tbody tr'],
  'proxbox.capacity': ['capacity', 'tbody tr'],
  'proxbox.updates': ['updates', 'tbody tr'],
  'proxbox.timeline': ['history', 'tr[data-id]'],
  'proxbox.whatIf': ['what-if?id=["cluster:server.lab",["pve1"]]', '.map-node'],
  'proxbox.plan': ['plan?id=run:server/stop', '.changes'],
  'proxbox.approvalList': ['approvals', '.row-details a'],
  'proxbox.deletion': ['request?id=1', '.banner'],
  'proxbox.access': ['access', '#sessions tbody tr'],
  'proxbox.difference': ['netbox', '.head-actions vscode-button'],
  'proxbox.rollingUpdate': ['rolling-update?id=one', 'tbody tr'],
};

/** Creates the runs, the request and the outage that {@link pages} show. */
export async function fillPages({ service }: Site): Promise<void> {
  const post = async (route: string, input: object) => {
    const { status, text, body } = await service.request('mira', 'POST', route, input);
    assert.ok(status < 300, text);
    return body;
  };
  const { preview_id } = await eventually(
    () => post('/rolling-updates/preview', { cluster: 'rack', mode: 'update' }),
    (preview) => preview.can_start === true,
  );
  await post('/rolling-updates', { run_uuid: 'one', cluster: 'rack', preview_id });
  await post('/operate', {
    run_uuid: 'stop',
    cluster: 'lab',
    steps: [{ verb: 'shutdown', vmid: 110 }],
  });
  await post('/intent/deletion-requests', {
    cluster: 'lab',
    vmid: 150,
    kind: 'qemu',
    node: service.simulator.world.cluster('lab').world.store.guestNodes.get(150),
    action: 'destroy',
    reason: 'No longer used',
  });
  await service.admin('/nodes/px-04/power', { on: false }, 'prod');
}
