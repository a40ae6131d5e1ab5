import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { resolveConfig } from '../../src/aggregator/config/config.ts';
import { parseConfigText } from '../../src/aggregator/config/parseConfig.ts';
import { readRecordingFile } from '../../src/aggregator/recording/recordingFile.ts';
import { fleetSnapshotSchema } from '../../src/contract/model/fleet.ts';
import { parseIntent } from '../../src/ui/documents/parseIntent.ts';
import { parsePlanFile } from '../../src/ui/recovery/planFile.ts';
import { waitUntil } from '../support/processes.ts';
import { portableRollback } from './fillOperations.ts';
import {
  executeRequest,
  extendRequests,
  openedVersions,
  restoreApprovedGuest,
  useStoreCopies,
  versions,
} from './recordedRelease.ts';
import type { Recording } from './recordStore.ts';
import { type RegisteredServers, registrations, startRegisteredServers } from './registeredServers.ts';
import { findMissingValues, type RunningStore, readStore, startWithStore } from './runningStore.ts';

const here = import.meta.dirname;
/** Acknowledgements are shown for a month. */
const renew = `update acknowledgements set at_ms = ${Date.now()}`;

for (const version of versions) {
  const folder = path.join(here, version);
  const read = (name: string): string => readFileSync(path.join(folder, name), 'utf8');

  describe(`the data of release ${version}`, () => {
    const stores = openedVersions.includes(version) ? useStoreCopies(folder) : {};
    for (const [kind, locate] of Object.entries(stores)) {
      describe(`its ${kind} store`, () => {
        const { keys, requests, operations, killedDrain, contents }: Recording = JSON.parse(
          read(`${kind}.json`),
        );
        let running: RunningStore;
        let registered: RegisteredServers;

        before(async () => {
          const updates = operations === undefined ? extendRequests : `${extendRequests}; ${renew}`;
          registered = await startRegisteredServers();
          running = await startWithStore(await locate(updates), {
            prepare(simulator) {
              for (const id of [requests.executable, operations?.rollbacks.approved])
                if (id !== undefined) restoreApprovedGuest(simulator, contents['deletion requests'][id]);
            },
          });
        });
        after(async () => {
          await running.stop();
          await registered.close();
        });

        const ask = async (who: string, method: string, route: string, body?: unknown) =>
          running.request(keys[who] ?? '', method, route, body);

        it('opens with all its data', async () => {
          assert.deepEqual(findMissingValues(contents, await readStore(running, keys)), []);
          assert.equal((await ask('asker', 'GET', '/audit/verify')).body.intact, true);
        });

        const execute = (id: number, target: object) =>
          executeRequest(running, keys.decider ?? '', id, target);

        it('executes an approved request and still rejects self-approval', async () => {
          const target = { vmid: 901, node: 'pve1', kind: 'qemu' };
          const own = `/intent/deletion-requests/${requests.pending}/approve`;
          assert.equal((await ask('asker', 'POST', own, { ...target, vmid: 181 })).status, 403);
          assert.equal(await execute(requests.executable, target), 'succeeded');
          assert.equal((await ask('asker', 'GET', '/audit/verify')).body.intact, true);
        });

        if (operations !== undefined) {
          it('executes an approved rollback', async () => {
            assert.equal(await execute(operations.rollbacks.approved, portableRollback), 'succeeded');
          });

          it('returns the stored run for a repeated operation', async () => {
            const { status, body } = await ask('operator', 'POST', '/operate', operations.finishedRequest);
            assert.equal(status, 200);
            assert.deepEqual(findMissingValues(contents.runs[operations.finishedRequest.run_uuid], body), []);
          });

          it('shows its acknowledgements', async () => {
            const shown = await waitUntil(
              'the acknowledgements',
              async () => {
                const { clusters } = fleetSnapshotSchema.parse((await ask('reader', 'GET', '/fleet')).body);
                const { acknowledgements = [] } = clusters.find(({ key }) => key === 'lab') ?? {};
                return acknowledgements.length > 0 ? acknowledgements : undefined;
              },
              50_000,
            );
            assert.deepEqual(
              new Set(shown.map(({ alarm, by, guests }) => ({ alarm, by, guests }))),
              new Set(operations.acknowledgements),
            );
          });

          it('decrypts the credentials that the plugin registered', async () => {
            const { credentials } = registered;
            const { proxmox, netbox } = registrations;
            await ask('reader', 'GET', '/netbox/objects');
            await waitUntil(
              'both servers to be called',
              () => credentials.proxmox && credentials.netbox,
              50_000,
            );
            assert.deepEqual(credentials, {
              proxmox: `PVEAPIToken=${proxmox.username}!${proxmox.token_name}=${proxmox.token_value}`,
              netbox: `Bearer ${netbox.token_key}.${netbox.token}`,
            });
          });
        }

        if (killedDrain !== undefined)
          it('keeps the finished step of a killed drain, and does not repeat the interrupted step', async () => {
            const [finished, inProgress] = killedDrain.results;
            const { results } = (await ask('operator', 'GET', `/intent/runs/${killedDrain.run_uuid}`)).body;
            assert.deepEqual(findMissingValues(finished, results[0]), []);
            assert.equal(results[1].proxmox_upid, inProgress?.proxmox_upid);
            assert.notEqual(results[1].status, 'succeeded');
            const { guestNodes } = running.simulator.world.cluster('lab').world.store;
            assert.equal(guestNodes.get(inProgress?.vmid ?? 0), inProgress?.node);
          });
      });
    }

    it('still reads its example files', () => {
      const secrets = {
        NORTH_TOKEN: 'viewer@pve!wall=secret',
        SOUTH_PASSWORD: 'secret',
        PBS_TOKEN: 'viewer@pbs!wall:secret',
        WALL_KEY: 'w'.repeat(32),
        JOBS_KEY: 'j'.repeat(32),
        SPACE_KEY: 's'.repeat(32),
        TEAM_URL: 'https://chat.example.net/hooks/secret',
        OIDC_SECRET: 'secret',
        NETBOX_TOKEN: 'secret',
        NETBOX_CREDENTIALS_KEY: 'c'.repeat(32),
      };
      const examples = readdirSync(path.join(folder, 'examples')).map((name) => path.join('examples', name));
      assert.ok(examples.length >= 2);
      for (const name of examples) {
        if (name.includes('.proxbox-intent.'))
          assert.deepEqual(parseIntent(read(name), 'yaml').findings, [], name);
        else if (name.endsWith('recovery-plan.yaml'))
          assert.ok('source' in parsePlanFile(name, read(name)), name);
        else if (name.endsWith('recording.json'))
          assert.equal(readRecordingFile(path.join(folder, name)).productVersion, version);
        else assert.ok(resolveConfig(parseConfigText(read(name)), secrets).clusters.length > 0, name);
      }
    });
  });
}
