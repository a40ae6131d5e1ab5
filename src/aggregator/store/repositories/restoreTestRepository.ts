import type { Kysely } from 'kysely';
import type * as z from 'zod';
import { parseJson } from '../../../base/parseJson.ts';
import { restoreTestSchema } from '../../../contract/model/storage/restoreTest.ts';
import { guestIdentitySchema } from '../../../pve/guestIdentity.ts';
import type { StoreSchema, TestedBackupsTable } from '../database/schema.ts';

export type RestoreTestStore = ReturnType<typeof restoreTestRepository>;

const storedTestSchema = restoreTestSchema.extend({
  identity: guestIdentitySchema.optional(),
});

/** A result with the identity of the guest in the backup, if that is known. */
export type StoredRestoreTest = z.infer<typeof storedTestSchema>;

/** What reading all of a backup's data has shown. */
export type TestedBackup = Readonly<Omit<TestedBackupsTable, 'cluster' | 'at_ms'> & { atMs: number }>;

/** How many intact backups are remembered per guest and storage. Damage is never forgotten. */
const maxIntactBackups = 5;

/** Creates the repository of each guest's last test restore, and of the result for each tested backup. */
export function restoreTestRepository(db: Kysely<StoreSchema>) {
  return {
    /** Replaces a guest's result. The first result of a step stays, because its recovery knows less. */
    async save(cluster: string, stepId: string, test: StoredRestoreTest): Promise<void> {
      const row = { step_id: stepId, result_json: JSON.stringify(test) };
      await db
        .insertInto('restore_tests')
        .values({ cluster, vmid: test.vmid, ...row })
        .onConflict((conflict) =>
          conflict.columns(['cluster', 'vmid']).doUpdateSet(row).where('restore_tests.step_id', '!=', stepId),
        )
        .execute();
    },

    /** Returns the results of a cluster by VMID. */
    async list(cluster: string): Promise<StoredRestoreTest[]> {
      const rows = await db
        .selectFrom('restore_tests')
        .select('result_json')
        .where('cluster', '=', cluster)
        .orderBy('vmid')
        .execute();
      return rows.flatMap(({ result_json: json }) => storedTestSchema.safeParse(parseJson(json)).data ?? []);
    },

    /** Replaces the result of a backup. An unexplained failure does not replace proven damage. */
    async saveBackup(cluster: string, { atMs, result, ...backup }: TestedBackup): Promise<void> {
      const row = { result, at_ms: Math.round(atMs) };
      await db
        .insertInto('tested_backups')
        .values({ cluster, ...backup, ...row })
        .onConflict((conflict) => {
          const update = conflict.columns(['cluster', 'vmid', 'storage', 'node', 'name']).doUpdateSet(row);
          return result === 'doubtful' ? update.where('tested_backups.result', '!=', 'damaged') : update;
        })
        .execute();
      const intact = { cluster, vmid: backup.vmid, storage: backup.storage, result: 'intact' } as const;
      const newest = db
        .selectFrom('tested_backups')
        .select('name')
        .where((where) => where.and(intact))
        .orderBy('name', 'desc')
        .limit(maxIntactBackups);
      await db
        .deleteFrom('tested_backups')
        .where((where) => where.and(intact))
        .where('name', 'not in', newest)
        .execute();
    },

    /** Returns the tested backups of a cluster or of one VMID, in the order of their tests. */
    listBackups(cluster: string, vmid?: number): Promise<TestedBackup[]> {
      return db
        .selectFrom('tested_backups')
        .select(['vmid', 'storage', 'node', 'name', 'result', 'at_ms as atMs'])
        .where((where) => where.and(vmid === undefined ? { cluster } : { cluster, vmid }))
        .orderBy('at_ms')
        .execute();
    },
  };
}
