import assert from 'node:assert/strict';
import { copyFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import pg from 'pg';
import { parseConfigText, resolveConfig } from '../../src/aggregator/config.ts';
import { approvalRequestSchema } from '../../src/contract/intent/approvalRequest.ts';
import { fleetSnapshotSchema } from '../../src/contract/model/fleet.ts';
import type { Simulator } from '../../src/simulator/simulator.ts';
import { parseIntent } from '../../src/ui/documents/parseIntent.ts';
import { type PostgresServer, startPostgres } from '../support/postgresServer.ts';
import { waitUntil } from '../support/processes.ts';
import { breakingChanges } from './breakingChanges.ts';
import { currentGuarantees } from './currentGuarantees.ts';
import { portableRollback } from './fillOperations.ts';
import type { Recording } from './recordStore.ts';
import { registrations } from './registeredServers.ts';
import {
  findMissingValues,
  type RunningStore,
  readStore,
  type StoreLocation,
  startWithStore,
} from './runningStore.ts';

const here = import.meta.dirname;
const versions = readdirSync(here).filter((name) => /^\d+\.\d+\.\d+$/.test(name));
const dayMs = 86_400_000;

/** Requests expire after a year at most, so those in recorded stores are extended from today. */
const extendRequests = `update deletion_requests set expires_at_ms = ${Date.now() + 365 * dayMs}`;
/** Acknowledgements are shown for a month. */
const renew = `update acknowledgements set at_ms = ${Date.now()}`;

/** Every simulation gives its guests new identities. This restores the identity that a request was approved for. */
function restoreApprovedGuest(simulator: Simulator, request: unknown): void {
  const { vmid, metadata_snapshot: approved, snapshot } = approvalRequestSchema.parse(request);
  const guest = simulator.world.cluster('lab').world.guests.get(vmid);
  assert.ok(guest);
  const identity = Object.entries(approved?.config ?? {}).filter(([name]) =>
    /^(smbios1|vmgenid|meta)$/.test(name),
  );
  for (const [name, value] of identity) guest.config.set(name, value);
  const target = guest.snapshots.get(snapshot?.name ?? '');
  if (target !== undefined && snapshot?.taken_at != null)
    guest.snapshots.set(snapshot.name, {
      ...target,
      takenAtSeconds: snapshot.taken_at,
      config: new Map([...target.config, ...identity]),
    });
}

for (const version of versions) {
  const folder = path.join(here, version);
  const read = (name: string): string => readFileSync(path.join(folder, name), 'utf8');

  describe(`compatibility with release ${version}`, () => {
    let temporary: string;
    let server: PostgresServer;

    before(async () => {
      temporary = mkdtempSync(path.join(tmpdir(), 'proxbox-released-'));
      server = await startPostgres();
    });
    after(async () => {
      await server.stop();
      rmSync(temporary, { recursive: true, force: true });
    });

    const locations: Record<string, (updates: string) => Promise<StoreLocation>> = {
      async sqlite(updates) {
        const sqlite = path.join(temporary, 'store.db');
        copyFileSync(path.join(folder, 'store.sqlite'), sqlite);
        const database = new DatabaseSync(sqlite);
        database.exec(updates);
        database.close();
        return { sqlite };
      },
      async postgres(updates) {
        const postgres = await server.createDatabase();
        const client = new pg.Client({ connectionString: postgres });
        await client.connect();
        await client.query(
          `${read('store.postgres.sql')}\n;${updates.replaceAll('update ', 'update public.')}`,
        );
        await client.end();
        return { postgres };
      },
    };

    for (const [kind, locate] of Object.entries(locations)) {
      describe(`its ${kind} store`, () => {
        const { keys, requests, operations, killedDrain, contents }: Recording = JSON.parse(
          read(`${kind}.json`),
        );
        let running: RunningStore;

        before(async () => {
          const updates = operations === undefined ? extendRequests : `${extendRequests}; ${renew}`;
          running = await startWithStore(await locate(updates), (simulator) => {
            for (const id of [requests.executable, operations?.rollbacks.approved])
              if (id !== undefined) restoreApprovedGuest(simulator, contents['deletion requests'][id]);
          });
        });
        after(() => running.stop());

        const ask = async (who: string, method: string, route: string, body?: unknown) =>
          running.request(keys[who] ?? '', method, route, body);

        it('opens with all its data', async () => {
          assert.deepEqual(findMissingValues(contents, await readStore(running, keys)), []);
          assert.equal((await ask('asker', 'GET', '/audit/verify')).body.intact, true);
        });

        const execute = async (id: number, target: object): Promise<string> => {
          const request = `/intent/deletion-requests/${id}`;
          const { status, text } = await ask('decider', 'POST', `${request}/execute`, target);
          assert.equal(status, 200, text);
          return waitUntil(
            'the request to end',
            async () => {
              const { state } = (await ask('asker', 'GET', request)).body;
              return state === 'executing' ? undefined : state;
            },
            50_000,
          );
        };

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
            const { credentials } = running.registered;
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

        if (kind === 'sqlite')
          it('still has every released route, field, option, setting and command', async () => {
            const broken = breakingChanges(
              read('promises.txt').trim().split('\n'),
              await currentGuarantees(running, { keys, requests }),
            );
            const corrected = existsSync(path.join(folder, 'corrected.txt'))
              ? read('corrected.txt').split('\n')
              : [];
            assert.deepEqual(
              broken.filter((sentence) => !corrected.includes(sentence)),
              [],
              `These promises of ${version} are broken. CONTRIBUTING.md, "Compatibility guarantees", says what to do.`,
            );
          });
      });
    }

    it('still reads its example configurations and intent documents', () => {
      const secrets = {
        NORTH_TOKEN: 'viewer@pve!wall=secret',
        SOUTH_PASSWORD: 'secret',
        WALL_KEY: 'w'.repeat(32),
        NETBOX_TOKEN: 'secret',
        NETBOX_CREDENTIALS_KEY: 'c'.repeat(32),
      };
      const examples = readdirSync(path.join(folder, 'examples')).map((name) => path.join('examples', name));
      assert.ok(examples.length >= 2);
      for (const name of examples) {
        if (name.includes('.proxbox-intent.'))
          assert.deepEqual(parseIntent(read(name), 'yaml').findings, [], name);
        else assert.ok(resolveConfig(parseConfigText(read(name)), secrets).clusters.length > 0, name);
      }
    });
  });
}
