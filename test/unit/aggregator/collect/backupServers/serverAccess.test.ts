import assert from 'node:assert/strict';
import { HttpFailure } from '../../../../../src/http/httpFailure.ts';
import { hourMs, ServerFleet } from './serverFleet.ts';

describe('the access to a backup server', () => {
  let fleet: ServerFleet;
  beforeEach(() => {
    fleet = new ServerFleet();
    fleet.monitored = [fleet.main];
    fleet.storages.set('prod', { namespace: 'customer' });
  });
  const limitToken = (ns = 'customer'): void => {
    fleet.intercept = (_server, path) => {
      if (path === '/access/permissions') return { [`/datastore/store/${ns}`]: { 'Datastore.Audit': true } };
      if (/\/(?:status|network)$/.test(path))
        throw new HttpFailure('forbidden', 'main', 'denied', { httpStatus: 403 });
      return /\/(?:tasks|gc|config\/\w+)$/.test(path) ? [] : undefined;
    };
  };
  const severities = (): string[] => fleet.alarms.map(({ severity }) => severity);

  it('is no warning if the token was always limited to the namespace of the cluster', async () => {
    limitToken();
    fleet.backUp('customer/vm/100');
    fleet.main.verifyAll('store');
    await fleet.poll();
    assert.deepEqual(severities(), ['info']);
    assert.equal(fleet.original()?.verification, 'ok');
  });

  it('is a warning if the token is limited to another namespace', async () => {
    limitToken('other');
    fleet.backUp('other/vm/100');
    await fleet.poll();
    assert.deepEqual(severities(), ['warning']);
  });

  it('is a warning if the token has lost privileges, and keeps what was known about the machine', async () => {
    fleet.backUp('customer/vm/100');
    fleet.main.datastore('store').bucket = 'backups';
    fleet.main.machine = { cores: 6 };
    await fleet.poll();
    limitToken();
    await fleet.restart();
    await fleet.poll(2);
    assert.deepEqual(severities(), ['warning']);
    assert.partialDeepStrictEqual(fleet.servers.monitored[0]?.state, {
      addresses: [fleet.main.host],
      machine: { cpuCount: 6 },
      datastores: [{ backend: { type: 's3', bucket: 'backups' } }],
    });
  });

  for (const situation of ['tasks are hidden', 'the host was renamed'])
    it(`keeps a failed verification if ${situation}`, async () => {
      fleet.backUp('customer/vm/100', { isCorrupt: true });
      fleet.main.verifyAll('store');
      fleet.clock.sleep(hourMs);
      if (situation === 'tasks are hidden') limitToken();
      else fleet.main.node = 'renamed';
      fleet.main.addTask({ worker_type: 'logrotate', worker_id: '', starttime: fleet.main.now });
      assert.ok((await fleet.poll()).includes('datastoreDamaged'));
      assert.equal(fleet.original()?.verdict, 'damaged');
    });

  it('reports a rejected token despite mayBeOff, until the token is accepted', async () => {
    fleet.settings = { main: { mayBeOff: true } };
    fleet.intercept = () => {
      throw new HttpFailure('unauthorized', 'main', 'rejected', { httpStatus: 401 });
    };
    assert.deepEqual(await fleet.poll(2), ['backupServerTokenRejected']);
    fleet.main.fault = 'down';
    assert.deepEqual(await fleet.poll(2), ['backupServerTokenRejected']);
    fleet.main.fault = 'none';
    fleet.intercept = () => undefined;
    assert.deepEqual(await fleet.poll(), []);
  });
});
