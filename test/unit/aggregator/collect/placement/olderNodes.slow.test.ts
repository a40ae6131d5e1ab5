import assert from 'node:assert/strict';
import { buildPackages } from '../../../../../src/simulator/world/packages.ts';
import { releaseOf } from '../../../../../src/simulator/world/release.ts';
import { Site } from '../../../../support/alarmLifecycle/site.ts';
import { minuteMs } from '../../../../support/alarmLifecycle/steps.ts';

describe('the readiness of a node in a partly upgraded cluster', function () {
  this.timeout(120_000);
  let site: Site;
  afterEach(() => site.dispose());

  const setRelease = (index: number, name: '9.2' | '9.3') =>
    Object.assign(site.node(index), { packages: buildPackages(releaseOf(name), 'minor') });
  async function outcome(): Promise<string | undefined> {
    const { resources } = await site.request<{ resources: { sid: string; fate: string }[] }>(
      'POST',
      '/fleet/maintenance-readiness',
      {
        cluster: 'sim',
        node: 'sim-n01',
      },
    );
    return resources.find(({ sid }) => sid === 'vm:100')?.fate;
  }
  async function start(meta: string): Promise<void> {
    site = new Site({ release: '9.3', guests: 3, ha: 3 });
    for (const index of [1, 2]) setRelease(index, '9.2');
    site.guest(100).config.set('meta', meta);
    await site.start();
    await site.run(2 * minuteMs);
  }

  it('says that HA cannot move a guest with a uid, until the other nodes are updated', async () => {
    await start('ctime=1799554614,uid=a54acvad4edoookt63e2');
    assert.equal(await outcome(), 'stuck');
    for (const index of [1, 2]) setRelease(index, '9.3');
    await site.run(6 * minuteMs);
    assert.equal(await outcome(), 'moves');
  });

  it('lets HA move a guest without one', async () => {
    await start('ctime=1799554614');
    assert.equal(await outcome(), 'moves');
  });
});
