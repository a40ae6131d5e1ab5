import assert from 'node:assert/strict';
import type { Guest } from '../../../../src/contract/model/guests/guest.ts';
import { LiveSearch, type SearchItem } from '../../../../src/ui/flows/liveSearch.ts';
import { buildFleet, buildGuest } from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

const guest = (vmid: number, name: string | null, node = 'pve1') =>
  buildGuest(vmid, { name, node, haManaged: 'notManaged', haState: null });
const fleetOf = (guests: Guest[]) => ({ ...buildFleet('prod'), guests, resources: [], rules: [] });

interface Case {
  readonly guests: Guest[];
  /** The guests after a refresh. */
  readonly later?: Guest[];
  readonly addresses?: Record<number, string>;
  readonly selected: number | null;
}

/** Types a text, waits for a refresh, and returns the VMID that Enter selects. */
async function enter(text: string, queryPrefix: string, { guests, later, addresses = {} }: Case) {
  const { model, clock, connections } = openModel({ main: fleetOf(guests) });
  const connection = connections.main ?? assert.fail();
  const hits = Object.entries(addresses).map(([vmid, address]) => ({
    cluster: 'prod',
    vmid: Number(vmid),
    address,
  }));
  connection.responder = () => ({ hits, total: hits.length, guestsAsked: 2, guestsRead: 2 });
  let active: SearchItem | undefined;
  const search = new LiveSearch(
    model,
    clock,
    { queryPrefix, placeHolder: '', rejectionFor: () => null },
    {
      activeId: () => active?.hit?.id ?? null,
      show(items, activeId) {
        active = items.find(({ hit }) => activeId === undefined || (hit?.id ?? null) === activeId);
      },
    },
  );
  search.setText(text);
  if (later !== undefined) connection.setRecords(fleetOf(later));
  await clock.advance(1_500);
  const hit = search.accept(active);
  search.dispose();
  return hit === undefined ? null : Number(hit.id.split('/').at(-1));
}

const cases: Record<string, Case> = {
  'web 2': { guests: [guest(100, 'web', 'pve2'), guest(101, 'web-2')], selected: 101 },
  'db prod': { guests: [guest(100, 'db'), guest(101, 'db-prod')], selected: null },
  'prod dns': { guests: [guest(100, 'dns'), guest(101, 'adguard-dns')], selected: 100 },
  'vm 105': { guests: [guest(105, 'wiki'), guest(1050, 'win-vm')], selected: 105 },
  105: { guests: [guest(1050, null)], selected: null },
  pve2: { guests: [guest(100, 'pve2-backup')], selected: null },
  'web node:pve1': { guests: [guest(100, 'web', 'pve2'), guest(101, 'web-2')], selected: null },
  '10.0.0.5': { guests: [guest(100, 'a')], addresses: { 100: '10.0.0.50' }, selected: null },
  '10.0.0.50': { guests: [guest(100, 'a')], addresses: { 100: '10.0.0.50' }, selected: 100 },
  db: { guests: [guest(100, 'db'), guest(101, 'influxdb')], later: [guest(101, 'influxdb')], selected: null },
  web: { guests: [guest(100, 'web-old')], later: [guest(100, 'web-old'), guest(101, 'web')], selected: null },
  wiki: { guests: [guest(100, 'wiki')], later: [guest(100, 'wiki'), guest(101, 'wiki-2')], selected: 100 },
};

describe('Enter in a typed action and in a picker', () => {
  for (const [text, each] of Object.entries(cases))
    it(`selects ${each.selected ?? 'no guest'} for "${text}"`, async () => {
      assert.equal(await enter(`stop ${text}`, '', each), each.selected);
      assert.equal(await enter(text, 'is:guest', each), each.selected);
    });
});
