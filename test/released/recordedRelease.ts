// Opens the recorded stores of a release.

import assert from 'node:assert/strict';
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import pg from 'pg';
import { compareNatural } from '../../src/base/text.ts';
import { approvalRequestSchema } from '../../src/contract/intent/approvalRequest.ts';
import type { Simulator } from '../../src/simulator/simulator.ts';
import { type PostgresServer, startPostgres } from '../support/postgresServer.ts';
import { waitUntil } from '../support/processes.ts';
import { sampleOf } from '../support/testRun.ts';
import type { RunningStore, StoreLocation } from './runningStore.ts';

export const versions = readdirSync(import.meta.dirname)
  .filter((name) => /^\d+\.\d+\.\d+$/.test(name))
  .sort(compareNatural);
const middleVersions = versions.slice(1, -1);
/**
 * The releases whose stores are opened. The oldest goes through every migration, and the newest has every kind of
 * data. The others take turns.
 */
export const openedVersions = [
  ...versions.slice(0, 1),
  ...sampleOf(middleVersions, middleVersions.length),
  ...versions.slice(-1),
];
const dayMs = 86_400_000;

/** Requests expire after a year at most, so those in recorded stores are extended from today. */
export const extendRequests = `update deletion_requests set expires_at_ms = ${Date.now() + 365 * dayMs}`;
/** Every simulation gives its guests new identities. This restores the identity that a request was approved for. */
export function restoreApprovedGuest(simulator: Simulator, request: unknown): void {
  const { vmid, metadata_snapshot: approved, snapshot, action } = approvalRequestSchema.parse(request);
  const { world } = simulator.world.cluster('lab');
  const guest = world.guests.get(vmid);
  assert.ok(guest);
  const identity = Object.entries(approved?.config ?? {}).filter(([name]) =>
    /^(smbios1|vmgenid|meta)$/.test(name),
  );
  for (const [name, value] of identity) guest.config.set(name, value);
  // The release tagged the guest in its own simulation.
  if (action === 'destroy') guest.config.set('tags', 'proxbox-pending-deletion');
  // Simulated snapshots and tasks are dated from today, so they would look like activity since the approval.
  for (const task of world.tasks.all) if (task.id === String(vmid)) world.tasks.hideUntilEnded(task);
  const target = guest.snapshots.get(snapshot?.name ?? '');
  guest.snapshots.clear();
  if (target !== undefined && snapshot?.taken_at != null)
    guest.snapshots.set(snapshot.name, {
      ...target,
      takenAtSeconds: snapshot.taken_at,
      config: new Map([...target.config, ...identity]),
    });
}

type CopyStore = (updates: string) => Promise<StoreLocation>;

let storeCount = 0;

/**
 * Returns, per database, a function that copies the store in `folder` and runs SQL updates on it. Call it in a suite.
 * In a sample, the stores alternate between the databases.
 */
export function useStoreCopies(folder: string): Record<string, CopyStore> {
  let temporary: string;
  let server: PostgresServer | undefined;

  before(() => {
    temporary = mkdtempSync(path.join(tmpdir(), 'proxbox-released-'));
  });
  after(async () => {
    await server?.stop();
    rmSync(temporary, { recursive: true, force: true });
  });

  const copiers: Record<string, CopyStore> = {
    async sqlite(updates) {
      const sqlite = path.join(temporary, 'store.db');
      copyFileSync(path.join(folder, 'store.sqlite'), sqlite);
      const database = new DatabaseSync(sqlite);
      database.exec(updates);
      database.close();
      return { sqlite };
    },
    async postgres(updates) {
      server ??= await startPostgres();
      const postgres = await server.createDatabase();
      const client = new pg.Client({ connectionString: postgres });
      await client.connect();
      await client.query(
        `${readFileSync(path.join(folder, 'store.postgres.sql'), 'utf8')}\n;${updates.replaceAll('update ', 'update public.')}`,
      );
      await client.end();
      return { postgres };
    },
  };
  return Object.fromEntries(sampleOf(Object.entries(copiers), 2, storeCount++));
}

/** Executes an approved request and returns its final state. */
export async function executeRequest(
  running: RunningStore,
  key: string,
  id: number,
  target: object,
): Promise<string> {
  const request = `/intent/deletion-requests/${id}`;
  const { status, text } = await running.request(key, 'POST', `${request}/execute`, target);
  assert.equal(status, 200, text);
  return waitUntil(
    'the request to end',
    async () => {
      const { state } = (await running.request(key, 'GET', request)).body;
      return state === 'executing' ? undefined : state;
    },
    50_000,
  );
}
