import assert from 'node:assert/strict';
import { findDuplicates, fingerprintCluster } from '../../src/aggregator/model/duplicates.ts';
import type { FleetRecords } from '../../src/contract/model/fleet.ts';
import { isSameCluster } from '../../src/domain/notifications/sameCluster.ts';
import { createFleetTree } from '../../src/ui/tree/fleetTree.ts';
import { HaStatusHarness } from '../support/haStatusHarness.ts';
import {
  CollectedCluster,
  FakeProxmox,
  failure,
  healthyLists,
  rowsOf,
} from './aggregator/collect/harness.ts';
import { openModel } from './ui/support.ts';

type Lists = ReturnType<typeof healthyLists> & Record<string, unknown>;

/** Answers of a cluster as an operator's one gives them, changed as the case wants. */
function lists(change: (lists: Lists) => void, name = 'lab'): Lists {
  const all: Lists = healthyLists(name);
  change(all);
  return all;
}

/** The records that an aggregator makes of these answers after some rounds. */
async function recordsOf(answers: Lists, ...others: readonly FakeProxmox[]): Promise<FleetRecords> {
  const cluster = new CollectedCluster(new FakeProxmox(answers), ...others);
  for (let round = 0; round < 3; round += 1) await cluster.round();
  return cluster.records;
}

const id = 'cluster:demo.x';

/** What the console says of these answers: rows of the tree by id, and the page of the cluster. */
async function screenOf(answers: Lists, ...others: readonly FakeProxmox[]) {
  const records = await recordsOf(answers, ...others);
  const { model, clock } = openModel({ demo: records });
  await clock.advance(60_000);
  const tree = createFleetTree(model, clock);
  const say = (row: string | null): string[] =>
    tree.children(row).flatMap((child) => {
      const { label = '', description = '' } = tree.row(child) ?? {};
      return [`${label} | ${description}`, ...say(child)];
    });
  const page = new HaStatusHarness(model, id).whole(clock.now());
  return {
    model,
    rows: say(null),
    guestsOnNodes: page.tables.nodes.rows.map(({ cells }) => cells.guests?.text),
    tones: (row: string) => model.state(row)?.tone,
    banners: page.header.banners.map(({ what, why, next }) => [what, why, next].join(' ')),
    cards: page.header.cardGroups[0]?.cards.map(({ id: card, state }) => `${card}: ${state.label}`) ?? [],
  };
}

const auditor = { 'VM.Audit': 1, 'Sys.Audit': 1, 'Datastore.Audit': 1, 'Pool.Audit': 1 };
const everywhere = Object.fromEntries(
  ['/', '/vms', '/nodes', '/storage', '/pool'].map((path) => [path, auditor]),
);

function withoutGuests(all: Lists): void {
  all['/cluster/resources'] = rowsOf(all['/cluster/resources']).filter(({ type }) => type !== 'qemu');
}

describe('guests that the token may not see', () => {
  const { 'VM.Audit': _, ...others } = auditor;
  const blind = { ...Object.fromEntries(Object.keys(everywhere).map((path) => [path, others])) };

  it('are not reported, and the missing right is named', async () => {
    const { rows, banners, cards, guestsOnNodes } = await screenOf(
      lists((all) => {
        withoutGuests(all);
        all['/access/permissions'] = blind;
      }),
    );
    assert.ok(rows.includes('Guests | not reported'), rows.join('\n'));
    assert.ok(
      rows.some((row) => row.startsWith('not reported: the token may not see guests (VM.Audit on /vms)')),
    );
    assert.ok(!rows.some((row) => /No guests|Guests \| 0/.test(row)));
    assert.match(banners.join('\n'), /lab: the token may not see guests.*Give it VM\.Audit on \/vms/);
    assert.ok(cards.includes('attention: not known'), cards.join('\n'));
    assert.deepEqual(guestsOnNodes, ['not reported', 'not reported', 'not reported']);
  });

  it('are given away by an HA resource without a guest where no rights are told', async () => {
    const { rows } = await screenOf(lists(withoutGuests));
    assert.ok(rows.includes('Guests | not reported'), rows.join('\n'));
  });

  it('are counted out loud where it sees some', async () => {
    const { rows } = await screenOf(
      lists((all) => {
        all['/access/permissions'] = { ...blind, '/vms/101': auditor, '/vms/100': auditor };
      }),
    );
    assert.match(
      rows.find((row) => row.startsWith('Guests')) ?? '',
      /^Guests without HA \| 1 · others not reported/,
    );
    assert.ok(rows.some((row) => /may see only some guests \(VM\.Audit on \/vms shows all\)/.test(row)));
  });

  it('are none where it may see all and there are none', async () => {
    const { rows, banners } = await screenOf(
      lists((all) => {
        withoutGuests(all);
        all['/cluster/ha/resources'] = [];
        all['/cluster/ha/rules'] = [];
        all['/cluster/ha/status/current'] = rowsOf(all['/cluster/ha/status/current']).filter(
          ({ type }) => type !== 'service',
        );
        all['/access/permissions'] = everywhere;
      }),
    );
    assert.ok(rows.some((row) => row.startsWith('No guests.')));
    assert.deepEqual(
      banners.map((text) => text.trim()),
      ['Nothing is failing now.'],
    );
  });
});

describe('one thing that a role of its own hides from a token which sees everything else', () => {
  const figures = { cpu: 0.1, maxcpu: 8, mem: 2 ** 30, maxmem: 2 ** 33 };
  const shown = (change: (all: Lists) => void) =>
    screenOf(
      lists((all) => {
        for (const row of rowsOf(all['/cluster/resources']))
          if (row.type === 'node') Object.assign(row, figures);
        all['/access/permissions'] = everywhere;
        change(all);
      }),
    );

  it('is named where the rights tell it', async () => {
    const { banners, rows } = await shown((all) => {
      all['/access/permissions'] = { ...everywhere, '/vms/101': { 'VM.PowerMgmt': 1 } };
    });
    assert.match(
      banners.join('\n'),
      /only some guests \(no VM\.Audit on \/vms\/101\).*Give it VM\.Audit on \/vms\/101; a role there replaces the one from above/,
    );
    assert.match(rows.find((row) => row.startsWith('Guests')) ?? '', /others not reported/);
  });

  it('is a guest that only HA tells, as the rights say nothing of NoAccess', async () => {
    const { banners } = await shown((all) => {
      all['/cluster/resources'] = rowsOf(all['/cluster/resources']).filter(({ vmid }) => vmid !== 100);
    });
    assert.match(banners.join('\n'), /only some guests \(no VM\.Audit on \/vms\/100\)/);
  });

  it('is a node of which it gets no figures', async () => {
    const { banners } = await shown((all) => {
      for (const row of rowsOf(all['/cluster/resources']))
        if (row.type === 'node' && row.node === 'n3')
          for (const name of Object.keys(figures)) delete row[name];
    });
    assert.match(
      banners.join('\n'),
      /only some load of nodes and their tasks \(no Sys\.Audit on \/nodes\/n3\)/,
    );
  });

  it('is nothing where a guest goes while it is read', async () => {
    const cluster = new CollectedCluster(
      new FakeProxmox(lists((all) => (all['/access/permissions'] = everywhere))),
    );
    await cluster.round();
    await cluster.round();
    cluster.lists['/cluster/resources'] = rowsOf(cluster.lists['/cluster/resources']).filter(
      ({ vmid }) => vmid !== 100,
    );
    await cluster.round();
    assert.deepEqual(cluster.cluster.missingRights, []);
  });
});

describe('quorum and HA that the token may not see', () => {
  it('are not reported, with the missing right at every list that lacks them and once on the page', async () => {
    const { rows, banners } = await screenOf(
      lists((all) => {
        for (const path of Object.keys(all))
          if (/^\/cluster\/(status|ha|config)/.test(path))
            all[path] = failure('forbidden', 'Permission check failed (/, Sys.Audit)', 403);
        all['/access/permissions'] = { '/vms': { 'VM.Audit': 1 } };
      }),
    );
    for (const list of ['Nodes', 'HA Rules', 'HA Resources'])
      assert.ok(
        rows.some((row) =>
          row.startsWith(`${list}: not reported, the token may not see quorum and HA (Sys.Audit on /)`),
        ),
        rows.join('\n'),
      );
    assert.equal(banners.length, 1, banners.join('\n'));
    assert.match(banners[0] ?? '', /quorum and HA \(Sys\.Audit on \/\).*Give it .*Sys\.Audit on \//);
  });
});

describe('an address that could not take over', () => {
  const second = (change: (proxmox: FakeProxmox) => void): FakeProxmox => {
    const proxmox = new FakeProxmox();
    change(proxmox);
    return proxmox;
  };

  it('is named with why while another one answers', async () => {
    const { banners } = await screenOf(
      lists(() => undefined),
      second((proxmox) => {
        proxmox.lists = healthyLists('OTHER', ['o1', 'o2']);
      }),
      second((proxmox) => {
        proxmox.dead = failure('connectionRefused');
      }),
      new FakeProxmox(lists(() => undefined)),
    );
    const [, other, dead, ...more] = banners;
    assert.match(
      other ?? '',
      /^lab\/h2:8006 could not take over if another address failed: .*leads to another cluster: it reports "OTHER"/,
    );
    assert.match(dead ?? '', /^lab\/h3:8006 could not take over if another address failed: nothing listens/);
    assert.deepEqual(more, []);
  });

  it('is none of its own when its node is lost', async () => {
    const { banners } = await screenOf(
      lists((all) => {
        const lost = rowsOf(all['/cluster/status']).find(({ name }) => name === 'n2');
        Object.assign(lost ?? {}, { online: 0, ip: 'h2' });
      }),
      second((proxmox) => {
        proxmox.dead = failure('timeout');
      }),
    );
    assert.doesNotMatch(banners.join('\n'), /take over/);
    assert.match(banners.join('\n'), /n2/);
  });
});

describe('a cut-off node while the certificates of the others were changed', () => {
  it('does not pass for the whole cluster: the majority may be where nothing can be asked', async () => {
    const others = ['tlsFingerprintMismatch', 'tlsUntrusted'].map((code) => {
      const proxmox = new FakeProxmox();
      proxmox.dead = failure(code as 'tlsUntrusted');
      return proxmox;
    });
    const { banners } = await screenOf(
      lists((all) => {
        for (const row of rowsOf(all['/cluster/status'])) {
          if (row.type === 'cluster') row.quorate = 0;
          else row.online = row.local;
        }
        for (const row of rowsOf(all['/cluster/ha/status/current']))
          if (row.type === 'quorum') Object.assign(row, { quorate: 0, status: 'No quorum' });
      }),
      ...others,
    );
    assert.match(
      banners[0] ?? '',
      /no quorum.*n1 sees no majority.*Not asked: .*, where the certificate is refused; the majority may be there\..*Review the certificate for/,
    );
  });
});

describe('a node of which Proxmox has no figures', () => {
  it('reports none, instead of being idle', async () => {
    const { rows, tones } = await screenOf(
      lists((all) => {
        for (const row of rowsOf(all['/cluster/resources'])) if (row.node === 'n2') row.status = 'unknown';
        all['/access/permissions'] = everywhere;
      }),
    );
    assert.match(rows.findLast((row) => row.startsWith('n2 |')) ?? '', /reports no statistics/);
    assert.equal(tones('node:demo.x/n2'), 'unknown');
    assert.equal(tones('node:demo.x/n3'), 'calm');
  });
});

describe('a guest whose disk failed', () => {
  it('is as red on its HA row as on its own', async () => {
    const { tones, model } = await screenOf(
      lists((all) => {
        for (const row of rowsOf(all['/cluster/resources'])) if (row.vmid === 100) row.status = 'io-error';
      }),
    );
    assert.deepEqual([tones('guest:demo.x/100'), tones('ha:demo.x/vm:100')], ['fail', 'fail']);
    assert.equal(model.state('ha:demo.x/vm:100')?.label, 'storage error');
  });
});

interface SiteTraits {
  readonly certificates?: string;
  readonly authority?: string | null;
  readonly guests?: string;
}

describe('two sites made from one image', () => {
  const print = (site: string, node: string) => `${site}:${node}`;
  const site = (
    name: string,
    { certificates = name, authority = name, guests = name }: SiteTraits = {},
  ): Promise<FleetRecords> =>
    recordsOf(
      lists((all) => {
        for (const row of rowsOf(all['/cluster/resources']))
          if (row.type === 'qemu') row.name = `${guests}-${String(row.vmid)}`;
        all['/nodes'] = ['n1', 'n2', 'n3'].map((node) => ({
          node,
          ssl_fingerprint: print(certificates, node),
        }));
        all['/nodes/n1/certificates/info'] =
          authority === null
            ? failure('httpError', 'not implemented', 501)
            : [{ filename: 'pve-root-ca.pem', fingerprint: authority }];
      }),
    );
  /** Whether the second looks like the first, to the aggregator and to the console. */
  const judge = async (one: Promise<FleetRecords>, other: Promise<FleetRecords>) => {
    const [north, south] = await Promise.all([one, other]);
    assert.ok(north.nodes.every(({ sslFingerprint }) => sslFingerprint !== null));
    const marked = [north, south].flatMap((records, index) => {
      const cluster = fingerprintCluster(records);
      return cluster === null ? [] : [{ ...cluster, key: `c${index}`, urls: [`u${index}`] }];
    });
    const { model } = openModel({ north, south });
    const verdicts = [
      findDuplicates(marked).has('c1'),
      isSameCluster(model, 'cluster:north.x', 'cluster:south.x'),
    ];
    assert.equal(verdicts[0], verdicts[1]);
    return verdicts[0];
  };

  it('are two clusters by their authority or certificates, whatever else is equal', async () => {
    assert.equal(await judge(site('north'), site('south')), false);
    assert.equal(await judge(site('north', { guests: 'x' }), site('south', { guests: 'x' })), false);
    const noAuthority = { authority: null, guests: 'x' };
    assert.equal(await judge(site('north', noAuthority), site('south', noAuthority)), false);
  });

  it('are two by their guests even where the image held the certificates', async () => {
    const copied = { certificates: 'image', authority: 'image' };
    assert.equal(await judge(site('north', copied), site('south', copied)), false);
    const empty = site('south', copied).then((records) => ({ ...records, guests: [] }));
    assert.equal(await judge(site('north', copied), empty), false);
  });

  it('are one where certificates, nodes and guests are equal', async () => {
    assert.equal(await judge(site('north'), site('north')), true);
    assert.equal(await judge(site('north', { authority: null }), site('north', { authority: null })), true);
  });
});
