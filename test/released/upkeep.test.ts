import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { waitUntil } from '../support/processes.ts';
import { putGuest } from '../support/putGuest.ts';
import { executeRequest, extendRequests, openedVersions, useStoreCopies } from './recordedRelease.ts';
import {
  controlSimulator,
  createCheckedClient,
  findMissingValues,
  type RunningStore,
  type StoreLocation,
} from './runningStore.ts';
import {
  readFormerVmids,
  readLostVmids,
  readQuotedLines,
  readUpkeepStore,
  renumbered,
  retention,
  startUpkeep,
  type UpkeepRecording,
} from './upkeepStore.ts';

for (const version of openedVersions) {
  const folder = path.join(import.meta.dirname, version, 'upkeep');
  if (!existsSync(folder)) continue;

  describe(`the retentions, lost guests and evidence of release ${version}`, () => {
    for (const [kind, locate] of Object.entries(useStoreCopies(folder)))
      describe(`its ${kind} store`, () => {
        const { keys, pendingId, restored, lostVmids, evidenceRoute, contents }: UpkeepRecording = JSON.parse(
          readFileSync(path.join(folder, `${kind}.json`), 'utf8'),
        );
        let location: StoreLocation;

        before(async () => {
          location = await locate(extendRequests);
        });

        it('opens with all its data while the clusters are down', async () => {
          const running = await startUpkeep(location, (simulator) => simulator.close());
          const current = await readUpkeepStore(running, keys, evidenceRoute).finally(() => running.stop());
          assert.deepEqual(findMissingValues(contents, current), []);
        });

        describe('with the clusters as the release left them', () => {
          let running: RunningStore;

          before(async () => {
            running = await startUpkeep(location, async (simulator) => {
              await controlSimulator({ simulator }, '/clusters/edge/reinstall', {});
              const { world } = simulator.world.cluster('lab');
              world.volumes.put(restored.backup);
              const { config } = putGuest(world, { vmid: renumbered.to, node: 'pve1', status: 'stopped' });
              for (const [key, value] of restored.config) config.set(key, value);
            });
          });
          after(() => running.stop());

          it('changes only the job of its pending retention', async () => {
            const { world } = running.simulator.world.cluster('lab');
            const before = [...world.backupJobs];
            const approval = `/intent/deletion-requests/${pendingId}/approve`;
            await createCheckedClient(running, keys)('decider', 'POST', approval, retention.target);
            assert.equal(
              await executeRequest(running, keys.asker ?? '', pendingId, retention.target),
              'succeeded',
            );
            assert.deepEqual(
              world.backupJobs.filter((job) => !before.includes(job)).map((job) => [job.id, job.retention]),
              [[retention.target.job, retention.value]],
            );
          });

          it('reports the lost guests without the dismissed one', async () => {
            await waitUntil(
              'the alarm',
              async () => (await readLostVmids(running, keys)).length > 0,
              120_000,
            );
            assert.deepEqual(await readLostVmids(running, keys), lostVmids);
          });

          it('quotes the stored line of cron without its arguments', async () => {
            const texts = (await readQuotedLines(running, keys, evidenceRoute))
              .map(({ text }) => text)
              .join();
            assert.match(texts, /CRON.*run-parts/);
            assert.doesNotMatch(texts, /--report/);
          });

          it('counts the backup of the renumbered guest', async () => {
            assert.deepEqual(await waitUntil('the report', () => readFormerVmids(running, keys), 120_000), [
              renumbered.from,
            ]);
          });
        });
      });
  });
}
