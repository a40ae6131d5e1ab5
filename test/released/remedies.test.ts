import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { putGuest } from '../support/putGuest.ts';
import { executeRequest, extendRequests, openedVersions, useStoreCopies } from './recordedRelease.ts';
import {
  image,
  type RemedyRecording,
  readRemedyStore,
  readVanishedGuests,
  recovered,
  startRemedies,
} from './remedyStore.ts';
import {
  controlSimulator,
  createCheckedClient,
  findMissingValues,
  type RunningStore,
  type StoreLocation,
} from './runningStore.ts';

for (const version of openedVersions) {
  const folder = path.join(import.meta.dirname, version, 'remedies');
  if (!existsSync(folder)) continue;

  describe(`the recoveries and volume requests of release ${version}`, () => {
    for (const [kind, locate] of Object.entries(useStoreCopies(folder)))
      describe(`its ${kind} store`, () => {
        const { keys, pending, vanished, identities, contents }: RemedyRecording = JSON.parse(
          readFileSync(path.join(folder, `${kind}.json`), 'utf8'),
        );
        let location: StoreLocation;

        before(async () => {
          location = await locate(extendRequests);
        });

        it('opens with all its data while the clusters are down', async () => {
          const running = await startRemedies(location, (simulator) => simulator.close());
          const current = await readRemedyStore(running, keys).finally(() => running.stop());
          assert.deepEqual(findMissingValues(contents, current), []);
        });

        describe('with the clusters as the release left them', () => {
          let running: RunningStore;

          before(async () => {
            running = await startRemedies(location, async (simulator) => {
              await controlSimulator({ simulator }, '/clusters/edge/reinstall', {});
              const { world } = simulator.world.cluster('lab');
              world.volumes.put(pending.volume);
              const copy = putGuest(world, { vmid: recovered.new_vmid, node: 'pve1' });
              const original = simulator.world.cluster('prod').world.guests.get(recovered.vmid);
              for (const [key, value] of identities.copy) copy.config.set(key, value);
              for (const [key, value] of identities.original) original?.config.set(key, value);
            });
          });
          after(() => running.stop());

          it('deletes only the volume of its pending request', async () => {
            const { volumes } = running.simulator.world.cluster('lab').world;
            const before = [...volumes.all];
            const approval = `/intent/deletion-requests/${pending.id}/approve`;
            await createCheckedClient(running, keys)('decider', 'POST', approval, image.target);
            assert.equal(
              await executeRequest(running, keys.asker ?? '', pending.id, image.target),
              'succeeded',
            );
            assert.deepEqual(
              before.filter(({ node, volid }) => volumes.find(node, volid) === undefined),
              [pending.volume],
            );
          });

          it('lists the original of the recovered guest', async () => {
            const { originals } = await createCheckedClient(running, keys)(
              'asker',
              'GET',
              '/operate/clusters/prod/originals',
            );
            assert.deepEqual(
              originals.map(({ vmid }: { vmid: number }) => vmid),
              [recovered.vmid],
            );
          });

          it('plans the recovery of the guests of the reinstalled host', async () => {
            assert.deepEqual(await readVanishedGuests(running, keys), vanished);
          });
        });
      });
  });
}
