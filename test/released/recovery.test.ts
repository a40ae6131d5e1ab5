import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { waitUntil } from '../support/processes.ts';
import { putGuest } from '../support/putGuest.ts';
import { extendRequests, openedVersions, useStoreCopies } from './recordedRelease.ts';
import { pausedRun, type RecoveryRecording, readRecoveryStore, startDuringOutage } from './recoveryStore.ts';
import {
  createCheckedClient,
  findMissingValues,
  type RunningStore,
  type StoreLocation,
  startWithStore,
} from './runningStore.ts';

for (const version of openedVersions) {
  const folder = path.join(import.meta.dirname, version, 'recovery');
  if (!existsSync(folder)) continue;

  describe(`the dependent steps and the recovery list of release ${version}`, () => {
    for (const [kind, locate] of Object.entries(useStoreCopies(folder)))
      describe(`its ${kind} store`, () => {
        const { keys, cloneConfig, contents }: RecoveryRecording = JSON.parse(
          readFileSync(path.join(folder, `${kind}.json`), 'utf8'),
        );
        let location: StoreLocation;
        let running: RunningStore;

        before(async () => {
          location = await locate(extendRequests);
        });
        afterEach(() => running.stop());

        it('opens with all its data while the cluster is down', async () => {
          running = await startDuringOutage(location);
          assert.deepEqual(findMissingValues(contents, await readRecoveryStore(running, keys)), []);
        });

        it('configures and starts the clone of its paused run', async () => {
          const { route, vmid, vlan } = pausedRun;
          running = await startWithStore(location, {
            prepare({ world }) {
              const spec = { vmid, node: 'pve1', name: `clone-${vmid}`, status: 'stopped' };
              const { config } = putGuest(world.cluster('lab').world, spec);
              for (const key of ['smbios1', 'vmgenid', 'meta', 'net0'])
                if (cloneConfig[key] !== undefined) config.set(key, cloneConfig[key]);
            },
          });
          const call = createCheckedClient(running, keys);
          await call('asker', 'POST', `${route}/resume`, {});
          await waitUntil(
            'the run',
            async () => (await call('asker', 'GET', route)).state === 'done',
            90_000,
          );
          const run = await call('asker', 'GET', route);
          assert.equal(run.overall, 'succeeded', JSON.stringify(run.results));
          const clone = running.simulator.world.cluster('lab').world.guests.get(vmid);
          assert.ok(clone?.config.get('net0')?.includes(`tag=${vlan}`));
        });
      });
  });
}
