import assert from 'node:assert/strict';
import { LiveSearch, type SearchItem } from '../../../../src/ui/flows/liveSearch.ts';
import { searchCommands } from '../../../../src/ui/flows/offeredCommands.ts';
import { moreGuestActions } from '../../../../src/ui/host/menus/rowMenus.ts';
import { paletteContext } from '../../../../src/ui/palette/paletteContext.ts';
import { buildCluster, buildFleet, buildGuest, builtAtMs } from '../../../support/fleetBuilders.ts';
import { commandsInPalette, manifestCommands } from '../../../support/manifestMenus.ts';
import { openModel } from '../support.ts';

function openHost(name = 'backup-server') {
  const records = {
    ...buildFleet('prod'),
    clusters: [buildCluster('prod', { mode: 'standalone', missingPrivileges: ['Sys.Syslog'] })],
    guests: [buildGuest(150, { name, haManaged: 'notManaged' })],
    resources: [],
    rules: [],
    groups: [],
  };
  const { model, clock } = openModel({ demo: records }, { kind: 'proxmox' });
  const me = { permissions: ['operate_guests' as const], writes_enabled: true, writable_clusters: ['prod'] };
  model.setPermissions('demo', { connectionName: '', clusterNameOf: String, supportsChanges: true, me });
  const keys = {
    isWorkspaceTrusted: true,
    'proxbox.hasConnections': true,
    'proxbox.has.realConnection': true,
    'proxbox.supportsChanges': true,
    ...paletteContext(model, builtAtMs),
  };
  /** Returns the IDs of the results, and of the one that Enter selects. */
  const search = (text: string) => {
    let items: readonly SearchItem[] = [];
    const commands = searchCommands(manifestCommands, keys);
    const live = new LiveSearch(
      model,
      clock,
      { queryPrefix: '', placeHolder: '', rejectionFor: () => null, commands },
      {
        activeId: () => null,
        show(shown) {
          items = shown;
        },
      },
    );
    live.setText(text);
    const entered = live.accept(items[0])?.id;
    live.dispose();
    return { entered, found: items.flatMap(({ hit }): string | [] => hit?.id ?? []) };
  };
  return { keys, search };
}

describe('the commands for one host', () => {
  it('are at most 45 in the palette, and none is about clusters or HA', () => {
    const commands = commandsInPalette(openHost().keys);
    assert.ok(commands.length <= 45, `${commands.length}: ${commands.join()}`);
    assert.doesNotMatch(commands.join(), /\.ha\.|HaStatus|migrate|drain|rolling|maintenance/i);
  });

  it('include those for plans and requests in the palette', () => {
    const commands = commandsInPalette({
      ...openHost().keys,
      'proxbox.has.request': true,
      resourceFilename: 'a.proxbox-intent.yaml',
    });
    for (const id of ['intent.plan', 'intent.apply', 'deletion.approve', 'deletion.reject'])
      assert.ok(commands.includes(`proxbox.${id}`), id);
  });

  it('are all found by their title in the search, including those that the palette omits', () => {
    const { keys, search } = openHost();
    const all = commandsInPalette({ ...keys, 'proxbox.has.singleHost': false });
    const missing = manifestCommands
      .filter(({ id, title }) => all.includes(id) && !search(title.replace('…', '')).found.includes(id))
      .map(({ id }) => id);
    assert.ok(all.length > commandsInPalette(keys).length);
    // Only the editor knows whether the demo runs.
    assert.deepEqual(missing, ['proxbox.view.search', 'proxbox.demo.start']);
  });

  it("include a guest's More Actions, which the search finds by their title and the guest's name", () => {
    const { search } = openHost();
    const ids = moreGuestActions.flatMap(({ items }) => items.map(({ id }) => `proxbox.${id}`));
    const missing = manifestCommands
      .filter(({ id }) => ids.includes(id))
      .filter(
        ({ id, title }) => !search(`${title} backup-server`).found.includes(`${id} guest:demo.prod/150`),
      )
      .map(({ id }) => id);
    // The title of Resize Disk finds the operation of the same name. This host has no NetBox.
    assert.deepEqual(missing, ['proxbox.guest.resizeDisk', 'proxbox.row.openInNetBox']);
  });

  it("never preselect a guest whose name contains a word of the command's title", () => {
    const { search } = openHost('guest-wifi');
    assert.equal(search('Reboot Guest').entered, undefined);
    assert.equal(search('reboot guest-w').entered, 'proxbox.guest.reboot guest:demo.prod/150');
  });

  it('follow the records in the search, and are never preselected', () => {
    const { search } = openHost();
    assert.equal(search('backup').entered, 'guest:demo.prod/150');
    assert.ok(search('backup').found.includes('proxbox.showBackups'));
    assert.deepEqual(search('start gue'), { entered: undefined, found: ['proxbox.guest.start'] });
  });
});
