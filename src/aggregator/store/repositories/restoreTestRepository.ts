import type { Kysely } from 'kysely';
import { parseJson } from '../../../base/parseJson.ts';
import { type RestoreTest, restoreTestSchema } from '../../../contract/model/storage/restoreTest.ts';
import type { StoreSchema } from '../database/schema.ts';

export type RestoreTestStore = ReturnType<typeof restoreTestRepository>;

/** Creates the repository of the last test restore of each guest. Earlier results are in the journal. */
export function restoreTestRepository(db: Kysely<StoreSchema>) {
  return {
    /** Replaces a guest's result. The first result of a step stays, because its recovery knows less. */
    async save(cluster: string, stepId: string, test: RestoreTest): Promise<void> {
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
    async list(cluster: string): Promise<RestoreTest[]> {
      const rows = await db
        .selectFrom('restore_tests')
        .select('result_json')
        .where('cluster', '=', cluster)
        .orderBy('vmid')
        .execute();
      return rows.flatMap(({ result_json: json }) => restoreTestSchema.safeParse(parseJson(json)).data ?? []);
    },
  };
}
