import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type BackupRecording, readBackupStore, startBackups, testedVmids } from './backupStore.ts';
import { extendRequests, openedVersions, useStoreCopies } from './recordedRelease.ts';
import {
  createCheckedClient,
  findMissingValues,
  type RunningStore,
  type StoreLocation,
} from './runningStore.ts';

const tomorrowMs = Date.now() + 86_400_000;
const renew = `${extendRequests}; update silences set expires_at_ms = ${tomorrowMs}; update attention_dismissals set until_ms = ${tomorrowMs}`;

for (const version of openedVersions) {
  const folder = path.join(import.meta.dirname, version, 'backups');
  if (!existsSync(folder)) continue;

  describe(`the backup records of release ${version}`, () => {
    for (const [kind, locate] of Object.entries(useStoreCopies(folder)))
      describe(`its ${kind} store`, () => {
        const { keys, dismissed, contents }: BackupRecording = JSON.parse(
          readFileSync(path.join(folder, `${kind}.json`), 'utf8'),
        );
        let location: StoreLocation;
        let running: RunningStore;
        const call = (method: string, route: string, body?: object) =>
          createCheckedClient(running, keys)('asker', method, route, body);

        before(async () => {
          location = await locate(renew);
        });
        afterEach(() => running.stop());

        it('opens with all its data while the cluster and the backup servers are down', async () => {
          running = await startBackups(location, (simulator) => simulator.close());
          assert.deepEqual(findMissingValues(contents, await readBackupStore(running, keys)), []);
          assert.equal(
            (await call('POST', '/fleet/clusters/lab/attention/dismissals/end', { id: dismissed })).ended,
            true,
          );
        });

        it('counts only the backup that passed its test', async () => {
          running = await startBackups(location);
          const verdictOf = async (vmid: number) =>
            (await call('GET', `/operate/clusters/lab/backups?vmid=${vmid}`)).backups[0].verdict;
          assert.equal(await verdictOf(testedVmids.passed), 'usable');
          assert.match(await verdictOf(testedVmids.failed), /^(?:damaged|doubtful)$/);
        });
      });
  });
}
