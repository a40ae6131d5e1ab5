import assert from 'node:assert/strict';
import { eventually, serviceKey } from '../harness.ts';
import type { TwoClusterService } from '../recovery/twoClusterHarness.ts';

/** Previews a rolling update of one node, and returns the response to starting it under the ID `uuid`. */
export async function startRollingUpdate(
  service: TwoClusterService,
  uuid: string,
  cluster: string,
  node: string,
) {
  const post = (route: string, body: object) =>
    service.request(serviceKey, 'POST', `/rolling-updates${route}`, body);
  const { preview_id, shutdown_vmids } = (
    await post('/preview', { cluster, mode: 'update', nodes: [node] })
  ).json();
  return post('', { cluster, run_uuid: uuid, preview_id, allow_shutdown: shutdown_vmids });
}

/** Starts a rolling update of `ours-n02`, and waits until it needs the user to install the updates. */
export async function startWaitingRollingUpdate(service: TwoClusterService, uuid: string): Promise<void> {
  const { status, text } = await startRollingUpdate(service, uuid, 'ours', 'ours-n02');
  assert.equal(status, 202, text);
  await waitForRollingState(service, uuid, 'waiting_for_user');
}

/** Waits until a rolling update has a state, and returns the response. */
export function waitForRollingState(service: TwoClusterService, uuid: string, state: string) {
  return eventually(
    () => service.request(serviceKey, 'GET', `/rolling-updates/${uuid}`),
    (reply) => reply.json().state === state,
  );
}
