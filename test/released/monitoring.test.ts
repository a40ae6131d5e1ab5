import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { approvalRequestSchema } from '../../src/contract/intent/approvalRequest.ts';
import type { Simulator } from '../../src/simulator/simulator.ts';
import { waitUntil } from '../support/processes.ts';
import {
  type MonitoringRecording,
  type MonitoringStore,
  readMonitoringStore,
  rollingRoute,
  startMonitoring,
  waitForMessage,
} from './monitoringStore.ts';
import {
  executeRequest,
  extendRequests,
  openedVersions,
  restoreApprovedGuest,
  useStoreCopies,
} from './recordedRelease.ts';
import { controlSimulator, createCheckedClient, findMissingValues } from './runningStore.ts';

const deadlineMs = 150_000;

interface DrainedGuest {
  readonly vmid: number;
  readonly kind: string;
  readonly target: string;
}

/** Moves the guests of a new simulation to where the recorded rolling update left them. */
async function repeatDrain({ clusters: [lab] }: Simulator, guests: readonly DrainedGuest[]): Promise<void> {
  assert.ok(lab);
  const headers = { authorization: `PVEAPIToken=${lab.token}` };
  const migrate = async ({ vmid, kind, target }: DrainedGuest): Promise<void> => {
    const urlOn = (node: string): string => `${lab.url}/api2/json/nodes/${node}/${kind}/${vmid}`;
    const body = new URLSearchParams(
      `target=${target}&${kind === 'lxc' ? 'restart=1' : 'online=1&with-local-disks=1'}`,
    );
    assert.ok((await fetch(`${urlOn('pve2')}/migrate`, { method: 'POST', headers, body })).ok);
    const hasArrived = async () =>
      (await (await fetch(`${urlOn(target)}/status/current`, { headers })).text()).includes(
        '"status":"running"',
      );
    await waitUntil(`guest ${vmid} to run on ${target}`, hasArrived, deadlineMs);
  };
  await Promise.all(guests.map(migrate));
}

/** A simulation dates its VMs from its start. With other creation times, the saved guests would rightly count as lost. */
function restoreCreationTimes({ world, clusters }: Simulator, vmid: number, recordedMeta: string): void {
  const pattern = /(?<=ctime=)\d+/;
  const simulatedMeta = world.cluster('lab').world.guests.get(vmid)?.config.get('meta') ?? '';
  const shift = Number(pattern.exec(recordedMeta)) - Number(pattern.exec(simulatedMeta));
  for (const { name } of clusters)
    for (const { config } of world.cluster(name).world.guests.values()) {
      const meta = config.get('meta');
      if (meta !== undefined)
        config.set(
          'meta',
          meta.replace(pattern, (time) => String(Number(time) + shift)),
        );
    }
}

for (const version of openedVersions) {
  const folder = path.join(import.meta.dirname, version, 'monitoring');
  if (!existsSync(folder)) continue;

  describe(`the monitoring of release ${version}`, function () {
    this.timeout(2 * deadlineMs);

    for (const [kind, locate] of Object.entries(useStoreCopies(folder)))
      describe(`its ${kind} store`, () => {
        const { keys, finishedRestore, overwrite, unsent, contents }: MonitoringRecording = JSON.parse(
          readFileSync(path.join(folder, `${kind}.json`), 'utf8'),
        );
        const drained: DrainedGuest[] = contents['rolling update'].nodes[0].guests;
        const requestRoute = `/intent/deletion-requests/${overwrite.id}`;
        let running: MonitoringStore;
        let call: ReturnType<typeof createCheckedClient>;

        before(async () => {
          running = await startMonitoring(await locate(extendRequests), async (simulator) => {
            const request = contents['deletion requests'][overwrite.id];
            restoreCreationTimes(
              simulator,
              overwrite.target.vmid,
              String(approvalRequestSchema.parse(request).metadata_snapshot?.config.meta),
            );
            restoreApprovedGuest(simulator, request);
            simulator.world.cluster('lab').world.volumes.put(overwrite.backup);
            await repeatDrain(simulator, drained);
          });
          call = createCheckedClient(running, keys);
        });
        after(() => running.stop());

        it('opens with all its data', async () => {
          const current = await readMonitoringStore(running, keys);
          assert.deepEqual(findMissingValues(contents, current), []);
          const repeated = await call('asker', 'POST', '/operate', finishedRestore);
          assert.deepEqual(findMissingValues(contents.runs[finishedRestore.run_uuid], repeated), []);
        });

        it('hides a cluster from a key for another cluster', async () => {
          for (const route of [rollingRoute, requestRoute, '/fleet/clusters/lab/silences'])
            assert.equal((await running.request(keys.tenant ?? '', 'GET', route)).status, 404, route);
        });

        it('sends and resolves the message in its outbox, and repeats no announced alarm', async () => {
          await waitForMessage(running, 'resolved', unsent.alarm.id);
          const [first, ...later] = running.webhook.bodies().filter(({ status }) => status === 'firing');
          assert.deepEqual(findMissingValues(unsent, first), []);
          const announced = ['nodeLost', 'approvalWaiting', 'rollingUpdatePaused'];
          assert.deepEqual(
            later.flatMap(({ alarms }) => alarms).filter((alarm) => announced.includes(alarm.kind)),
            [],
          );
        });

        it('executes the pending overwrite after a second key has approved it', async () => {
          const own = await running.request(
            keys.asker ?? '',
            'POST',
            `${requestRoute}/approve`,
            overwrite.target,
          );
          assert.equal(own.status, 403);
          // One administrator has issued both recorded keys, so they count as one person.
          const permissions = 'view,authorize_deletion_request';
          const second = await running.keys('create', '--actor', 'second', '--permissions', permissions);
          await waitUntil(
            'the approval',
            async () =>
              (await running.request(second, 'POST', `${requestRoute}/approve`, overwrite.target)).status ===
              200,
            deadlineMs,
          );
          assert.equal(
            await executeRequest(running, keys.asker ?? '', overwrite.id, overwrite.target),
            'succeeded',
          );
        });

        it('finishes the paused rolling update and returns its guests', async () => {
          const { guestNodes } = running.simulator.world.cluster('lab').world.store;
          const returned = () => drained.filter(({ vmid }) => guestNodes.get(vmid) === 'pve2');
          const waitFor = (field: string) =>
            waitUntil(
              field,
              async () => {
                const update = await call('asker', 'GET', rollingRoute);
                // The recording restored a guest that this simulation lacks, and its loss pauses the update.
                if (update.state === 'paused') {
                  await running.request(
                    keys.admin ?? '',
                    'POST',
                    '/fleet/clusters/lab/lost-guests/dismissals',
                    {},
                  );
                  await running.request(keys.asker ?? '', 'POST', `${rollingRoute}/resume`, {});
                }
                return update[field] ?? undefined;
              },
              deadlineMs,
            ).catch(async (error: Error) => {
              const { state, reason } = await call('asker', 'GET', rollingRoute);
              assert.fail(`${error.message} The run is ${state}: ${reason?.text}`);
            });
          assert.deepEqual(returned(), []);
          await controlSimulator(running, '/clusters/lab/nodes/pve2/packages', { action: 'install' });
          await call('asker', 'POST', `${rollingRoute}/resume`, {});
          await waitFor('manual_step');
          await call('asker', 'POST', `${rollingRoute}/confirm`, { node: 'pve2', step: 'update' });
          await waitFor('ended_at');
          assert.equal((await call('asker', 'GET', rollingRoute)).state, 'succeeded');
          assert.equal(returned().length, 3);
          assert.equal((await call('asker', 'GET', '/audit/verify')).intact, true);
        });
      });
  });
}
