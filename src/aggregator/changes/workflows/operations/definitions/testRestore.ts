import type { TestRestoreOptions } from '../../../../../contract/operate/testRestore.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { inspectBackup } from '../../../checks/restore/inspectBackup.ts';
import { testRestoreBlocker, testRestoreCall } from '../../../checks/restore/testRestoreFindings.ts';
import { testRestoreMessages } from '../../../checks/restore/testRestoreMessages.ts';
import { withBridges } from '../../../execution/guestCalls/restoreCall.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { Operation } from '../operation.ts';
import { finishRestoreTest } from '../testRestore/finishRestoreTest.ts';
import { type NewGuestSubject, restore } from './restore.ts';

/** Restores a backup as a disconnected copy, which it then starts and stops. The original guest gets no call. */
export const testRestore: Operation<NewGuestSubject, TestRestoreOptions> = {
  ...restore,
  findings: async () => [],
  recoveryHint: () => null,
  async blocker({ vmid, node }, options, api, users = []) {
    if (options.delete_copy === true && options.drill !== undefined)
      return { code: 'invalid_options', message: testRestoreMessages.drillCopiesStay() };
    const probe = new ClusterProbe(api);
    const backup = await inspectBackup(api, probe, node, options.backup);
    if ('code' in backup) return backup;
    return testRestoreBlocker(
      {
        backup,
        target: { vmid, node, storage: options.storage ?? null },
        probe,
        users,
      },
      options.start,
    );
  },
  async call({ vmid, node }, options, { api, stepId }) {
    const backup = await inspectBackup(api, new ClusterProbe(api), node, options.backup);
    if ('code' in backup) throw new HttpFailure('unexpectedShape', node, backup.message);
    return testRestoreCall(
      withBridges(backup, options.bridges),
      { vmid, node, storage: options.storage ?? null },
      stepId,
    );
  },
  followUp: finishRestoreTest,
};
