import assert from 'node:assert/strict';
import {
  declarationOf,
  guestOperationNames,
} from '../../../../src/contract/operate/guest/guestOperations.ts';
import { parseActionQuery } from '../../../../src/ui/flows/actionQuery.ts';
import { LiveSearch, type SearchItem } from '../../../../src/ui/flows/liveSearch.ts';
import type { OperationCommand } from '../../../../src/ui/operations/availability.ts';
import { pickerRejection } from '../../../../src/ui/operations/availability.ts';
import { buildFleet, buildGuest } from '../../../support/fleetBuilders.ts';
import { openModel } from '../support.ts';

const guests = ['web-1', 'web-10', 'db', 'backup-server', 'pve1-monitor'].map((name, index) =>
  buildGuest(150 + index, {
    name,
    status: name === 'web-10' ? 'stopped' : 'running',
    haManaged: 'notManaged',
  }),
);

/** Types a text, and describes what Enter selects. The editor may report no active item. */
function enter(text: string, queryPrefix = '', operation?: OperationCommand): string | undefined {
  const { model, clock } = openModel({ demo: { ...buildFleet('prod'), guests, resources: [] } });
  let first: SearchItem | undefined;
  const search = new LiveSearch(
    model,
    clock,
    {
      queryPrefix,
      placeHolder: '',
      rejectionFor: (id) => (operation === undefined ? null : pickerRejection(model, id, operation)),
    },
    {
      activeId: () => null,
      show(items) {
        [first] = items;
      },
    },
  );
  search.setText(text);
  const hit = search.accept(first);
  assert.equal(search.accept(undefined), hit);
  search.dispose();
  if (hit === undefined) return undefined;
  const { target, page = '' } = hit;
  const result =
    target.kind === 'guest' ? `open ${target.guestId}` : `${target.command} ${target.argument} ${page}`;
  return result.replace(/proxbox\.|\w+:demo\.prod\//g, '').trim();
}

describe('an action in the search', () => {
  const cases = {
    'reboot web-1': 'guest.reboot 150',
    'snapshot db': 'guest.snapshot 152',
    ' Shut  down 152': 'guest.shutdown 152',
    'back up db': 'guest.backup 152',
    'delete snapshot db': 'guest.deleteSnapshot 152',
    'resize db': 'guest.growDisk 152',
    'reboot pve1': 'node.reboot pve1',
    'shell pve1': 'row.openConsole pve1',
    'firewall db': 'row.openInProxmox 152 firewall',
    'updates pve1': 'row.openInProxmox pve1 updates',
    'reboot monitor': 'guest.reboot 154',
    'reboot cluster:prod db': 'guest.reboot 152',
    'mount iso db': 'guest.changeIso 152',
    'cloud-init db': 'guest.editCloudInit 152',
    'log pve1': 'openNode pve1',
    'backup server': 'open 153',
  };
  for (const [text, expected] of Object.entries(cases))
    it(`reads "${text}" as ${expected}`, () => assert.equal(enter(text), expected));

  it('exists for the title of every guest operation', () => {
    for (const { title, command } of guestOperationNames.map(declarationOf))
      assert.equal(parseActionQuery(`${title} db`)?.actions[0]?.command, command);
  });

  it('selects nothing without a name', () => assert.equal(enter('reboot '), undefined));

  it('selects nothing unless the text names one record', () => {
    for (const text of ['start prod', 'stop is:running', 'snapshot web'])
      assert.equal(enter(text), undefined, text);
  });

  it('neither ignores a typed destination nor takes it for a filter', () => {
    for (const text of ['clone db to pve2', 'migrate db to pve1']) assert.equal(enter(text), undefined, text);
  });

  it('does not fall through to a similar name if the named guest does not allow it', () => {
    assert.equal(enter('start web-1'), undefined);
  });
});

describe("a command's picker", () => {
  it('preselects a guest only once the user has typed', () => {
    assert.deepEqual(
      ['', ' ', 'db'].map((text) => enter(text, 'is:guest')),
      [undefined, undefined, 'open 152'],
    );
  });

  it('preselects no guest for a text that names several, or only their node', () => {
    for (const text of ['web', 'e', 'pve2']) assert.equal(enter(text, 'is:guest'), undefined, text);
    assert.equal(enter('monitor', 'is:guest'), 'open 154');
  });

  it('does not fall through to a similar name if the named guest does not allow the operation', () => {
    assert.equal(enter('web-1', 'is:guest', 'start'), undefined);
    assert.equal(enter('web-10', 'is:guest', 'start'), 'open 151');
  });
});
