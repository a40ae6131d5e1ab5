import assert from 'node:assert/strict';
import type { CrushSelection } from '../../../../src/contract/model/storage/ceph.ts';
import { probabilityOfTooFewCopies } from '../../../../src/ha/ceph/blockProbability.ts';
import type { OsdTally } from '../../../../src/ha/ceph/survivingCopies.ts';

/** Builds the OSDs of hosts from `rack alive dead class`. */
const hosts = (...rows: string[]): OsdTally[] =>
  rows.map((row, index) => {
    const [rack = '', alive, dead, deviceClass = 'ssd'] = row.split(' ');
    const buckets = [
      { type: 'root', name: 'default' },
      { type: 'rack', name: rack },
      { type: 'host', name: `pve${index}` },
    ];
    return { group: { buckets, deviceClass }, alive: Number(alive), dead: Number(dead) };
  });
const take = (steps: Record<string, number>, deviceClass: string | null = null): CrushSelection => ({
  root: 'default',
  deviceClass,
  steps: Object.entries(steps).map(([type, count]) => ({ type, count })),
});

describe('the chance that a placement group keeps too few copies', () => {
  const byHost = [take({ host: 0 })];
  const twoOfSixDead = hosts('a 0 2', 'a 0 2', 'a 2 0', 'a 2 0', 'a 2 0', 'a 2 0');
  const threeRacks = hosts('a 0 1', 'a 0 1', 'b 1 0', 'b 1 0', 'c 1 0', 'c 1 0');
  const cases: [string, CrushSelection[], size: number, needed: number, OsdTally[], chance: number][] = [
    ['both copies on two of six hosts', byHost, 2, 1, twoOfSixDead, 1 / 15],
    ['two of three copies on two of six hosts', byHost, 3, 2, twoOfSixDead, 4 / 20],
    ['a dead host, and one of four OSDs of another', byHost, 3, 2, hosts('a 0 4', 'a 3 1', 'a 4 0'), 1 / 4],
    ['fewer hosts than copies', byHost, 3, 2, hosts('a 0 1', 'a 1 0'), 1],
    ['a host with three quarters of the OSDs', byHost, 1, 1, hosts('a 0 3', 'a 1 0'), 3 / 4],
    ['OSDs as the failure domain', [take({ osd: 0 })], 2, 1, hosts('a 0 2', 'a 2 0'), 1 / 6],
    ['two hosts in each of two racks', [take({ rack: 2, host: 2 })], 4, 3, threeRacks, 2 / 3],
    ['a second rack that gets only one copy', [take({ rack: 2, host: 2 })], 3, 2, threeRacks, 1 / 3],
    [
      'a first copy on another device class',
      [take({ host: 1 }, 'ssd'), take({ host: -1 }, 'hdd')],
      3,
      2,
      hosts('a 0 1', 'a 1 0', 'a 0 1 hdd', 'a 1 0 hdd', 'a 1 0 hdd'),
      (1 / 2) * (2 / 3),
    ],
  ];
  for (const [title, rule, size, needed, osds, chance] of cases)
    it(`follows from counting the placements: ${title}`, () => {
      assert.equal(probabilityOfTooFewCopies(rule, size, needed, osds).toFixed(9), chance.toFixed(9));
    });
});
