import assert from 'node:assert/strict';
import {
  checkCopy,
  readCopy,
} from '../../../../src/aggregator/changes/workflows/approvals/volumes/drillCopies.ts';
import { copyMark } from '../../../../src/aggregator/collect/testCopies/copyMark.ts';
import { testCopyTag } from '../../../../src/contract/model/guests/testCopy.ts';
import { startGuest } from '../../../../src/simulator/world/guestJobs.ts';
import { perform, type Step } from '../../../support/alarmLifecycle/scenario.ts';
import { crash, setGuest } from '../../../support/alarmLifecycle/steps.ts';
import { RefusalSite } from '../../../support/refusals/refusalSite.ts';
import { editWhere, logTask, setOption } from '../../../support/refusals/storageSteps.ts';
import { failRead } from '../../../support/refusals/withholdings.ts';

describe('the copy of a drill', () => {
  const mark = (testId: string) => setOption(100, 'description', copyMark(testId.repeat(24), 100));

  async function isDeletable(afterRequest: Step, beforeRequest: Step = []): Promise<boolean> {
    const site = new RefusalSite({ guests: 2 });
    try {
      const { operatorApi: api } = site;
      const cluster = { key: 'sim', endpointIds: [], users: [], api, deleteClient: api };
      site.guest(100).config.delete('net0');
      await perform(site, [
        crash(100),
        mark('a'),
        setOption(100, 'tags', testCopyTag),
        setOption(100, 'onboot', '0'),
        beforeRequest,
      ]);
      const { row } = (await readCopy(cluster, 100, 0)) ?? assert.fail();
      await perform(site, afterRequest);
      site.forgetResponses();
      return typeof (await checkCopy(cluster, row, 0)) !== 'string';
    } finally {
      await site.dispose();
    }
  }

  it('is deleted if it is unchanged', async () => assert.ok(await isDeletable([])));

  it('is kept if it is protected', async () =>
    assert.ok(!(await isDeletable([], setOption(100, 'protection', '1')))));

  const useTypes = ['qmstart', 'vzstart', 'qmsnapshot', 'vzsnapshot', 'qmigrate', 'vzmigrate', 'vzmount'];
  const hazards: Record<string, Step> = {
    'it has lost its tag': setOption(100, 'tags', 'kept'),
    'it belongs to another test': mark('b'),
    'it has other settings': setOption(100, 'cores', '17'),
    'it has a snapshot': setOption(100, 'parent', 'work'),
    'it is locked': setGuest(100, { lock: 'backup' }),
    'it is running': (site) => startGuest(site.guest(100), site.clock.now(), site.random),
    'it cannot be read': failRead('guestStatus'),
    'the cluster lacks quorum': editWhere('clusterStatus', { type: 'cluster' }, { quorate: 0 }),
    'another guest uses its disk': setOption(101, 'scsi7', 'nas:100/vm-100-disk-0.qcow2'),
    'another guest cannot be read': failRead('guestPending', /\/101\//),
    ...Object.fromEntries(useTypes.map((type) => [`it has a new ${type} task`, logTask(type, 100)])),
  };
  for (const [title, hazard] of Object.entries(hazards))
    it(`is kept if ${title}`, async () => assert.ok(!(await isDeletable(hazard))));
});
