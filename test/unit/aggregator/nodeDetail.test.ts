import assert from 'node:assert/strict';
import { readNodeDetail } from '../../../src/aggregator/collect/details/nodeDetail.ts';
import { createTaskActorLookup } from '../../../src/aggregator/serve/routes/taskActors.ts';
import { maxNodeRows, nodePartNames } from '../../../src/contract/model/nodeDetail.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { buildNode, buildOfflineNode } from '../../support/fleetBuilders.ts';

/** Reads the parts from responses that are keyed by the path below the node, without its query. */
async function read(parts: readonly string[], responses: Record<string, unknown>, node = buildNode()) {
  const paths: string[] = [];
  const get = async (path: string): Promise<unknown> => {
    paths.push(path);
    const response = responses[path.replace(/^\/nodes\/pve1\/|\?.*/g, '')];
    if (response instanceof Error) throw response;
    return response;
  };
  const options = { parts, timeframe: 'day', lines: 5 } as const;
  return { ...(await readNodeDetail({ key: 'prod', get }, node, options, new FakeClock())), paths };
}

describe("a node's details", () => {
  it('fail part by part, and name a missing privilege', async () => {
    const { services, log, disks, status, paths } = await read(['services', 'log', 'disks'], {
      services: [{ name: 'pveproxy', 'active-state': 'active' }, 'junk'],
      journal: new HttpFailure('forbidden', 'pve1:8006', 'Permission check failed'),
      'disks/list': new HttpFailure('timeout', 'pve1:8006', 'no response'),
    });
    assert.deepEqual([services?.data?.length, services?.omittedRows], [1, 1]);
    assert.deepEqual([log?.data, log?.missingPrivilege], [null, 'Sys.Syslog']);
    assert.deepEqual([disks?.error?.code, disks?.missingPrivilege], ['timeout', null]);
    assert.deepEqual([status, paths.length], [null, 3]);
  });

  it('report a malformed response instead of an empty list', async () => {
    for (const response of [null, 'text', [7]])
      for (const name of nodePartNames) {
        const detail = await read([name], new Proxy({}, { get: () => response }));
        assert.equal(detail[name]?.error?.code, 'unexpectedShape', name);
      }
  });

  it('request only the load history of an offline node', async () => {
    const { paths, load, log } = await read(
      nodePartNames,
      { rrddata: [{ time: 60 }] },
      buildOfflineNode('pve1', 1),
    );
    assert.deepEqual(paths, ['/nodes/pve1/rrddata?timeframe=day&cf=AVERAGE']);
    assert.deepEqual([load?.data?.[0]?.cpuRatio, log?.error?.code], [null, 'nodeUnreachable']);
  });

  it('limit the number of rows and the length of lines', async () => {
    const { network, log } = await read(['network', 'log'], {
      network: Array.from({ length: maxNodeRows + 3 }, (_, index) => ({ iface: `vlan${index}` })),
      journal: Array.from({ length: 9 }, (_, index) => `${index} ${'x'.repeat(50_000)}`),
    });
    assert.deepEqual([network?.data?.length, network?.omittedRows], [maxNodeRows, 3]);
    assert.deepEqual(
      log?.data?.map((line) => `${line[0]} ${line.length}`),
      ['4 1000', '5 1000', '6 1000', '7 1000', '8 1000'],
    );
  });

  it('omit journal cursors, secrets and raw interface options', async () => {
    const prefix = 'Nov 20 12:00:00 pve1 hook[1]:';
    const { log, network } = await read(['log', 'network'], {
      journal: [
        's=ab12;i=1f;b=cd;m=1;t=2;x=3',
        `${prefix} qm set 100 --cipassword hunter2`,
        `${prefix} -----BEGIN OPENSSH PRIVATE KEY-----`,
        `${prefix} aHVudGVyMg+hunter2`,
        `${prefix} -----END OPENSSH PRIVATE KEY-----`,
        `${prefix} done`,
        's=ab12;i=2f;b=cd;m=1;t=2;x=3',
      ],
      network: [{ iface: 'wlan0', options: ['wpa-psk hunter2'] }],
    });
    assert.deepEqual([log?.data?.length, log?.data?.at(-1)], [4, `${prefix} done`]);
    assert.doesNotMatch(JSON.stringify([log, network]), /hunter2|s=ab12/);
  });

  it('convert disks whose wear and SMART result are unknown', async () => {
    const { disks } = await read(['disks'], {
      'disks/list': [
        { devpath: '/dev/sda', health: 'UNKNOWN', wearout: 'N/A', osdid: -1, 'osdid-list': null },
        { devpath: '/dev/sdb', health: 'FAILED!', wearout: -4, osdid: '0', 'osdid-list': ['0', '3'] },
      ],
    });
    assert.deepEqual(
      disks?.data?.map(({ smart, lifeLeftPercent, osds }) => [smart, lifeLeftPercent, osds]),
      [
        ['unknown', null, []],
        ['failed', 0, [0, 3]],
      ],
    );
  });
});

describe('the lookup of task actors', () => {
  const task = {
    upid: 'UPID:a',
    node: null,
    type: 'qmstop',
    user: null,
    startSeconds: 1,
    endSeconds: null,
    status: null,
  };

  it('returns the tasks if the store fails or hangs', async () => {
    const clock = new FakeClock();
    for (const find of [() => Promise.reject(new Error('down')), () => new Promise<never>(() => undefined)]) {
      const tasks = createTaskActorLookup({ find }, clock)('prod', [task]);
      await clock.advance(2_000);
      assert.deepEqual(await tasks, [task]);
    }
  });
});
