import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { withGeneratedMenus } from '../../../scripts/lib/manifestMenus.ts';
import type { FleetRecords } from '../../../src/contract/model/fleet.ts';
import { declarationOf, guestOperationNames } from '../../../src/contract/operate/guest/guestOperations.ts';
import { operations } from '../../../src/contract/operate/operations.ts';
import type { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { commandsOf, moreActionsOf, pageMenu } from '../../../src/ui/host/menus/pageMenu.ts';
import { hiddenGuestMenuTags, menuTags } from '../../../src/ui/operations/hiddenOperations.ts';
import { createFleetTree } from '../../../src/ui/tree/fleetTree.ts';
import type { TreeRow } from '../../../src/ui/tree/treeRow.ts';
import { rowContext } from '../../../webview/rowContext.ts';
import { buildCluster, buildFleet, buildGuest, buildResource } from '../../support/fleetBuilders.ts';
import { menuCommands, menuEntries, type WhenContext } from '../../support/manifestMenus.ts';
import { openModel } from '../ui/support.ts';

interface MenuItem {
  readonly command?: string;
  readonly when?: string;
  readonly group?: string;
}

const manifest = JSON.parse(readFileSync('package.json', 'utf8')) as {
  contributes: {
    commands: { readonly command: string; readonly enablement?: string }[];
    menus: Record<string, MenuItem[]>;
  };
};

const guestCommands = new Set<string>(
  guestOperationNames.map((operation) => declarationOf(operation).command),
);

/** Returns the guest operations that a row's menu offers, in the order of their declaration. */
function offered(records: Partial<FleetRecords>, rowId: string): string {
  const { model, clock } = openModel({ demo: { ...buildFleet('prod'), ...records } });
  const commands = reachable(model, createFleetTree(model, clock).row(rowId));
  return [...guestCommands]
    .filter((command) => commands.includes(command))
    .map((command) => command.replace('proxbox.guest.', ''))
    .join(' ');
}

const always = { 'proxbox.supportsChanges': true, isWorkspaceTrusted: true };

/** Returns the commands in the menu of a tree row, and in its More Actions. */
function reachable(model: FleetModel, row: TreeRow | undefined): string[] {
  const commands = menuCommands('view/item/context', treeContext(row));
  if (row === undefined || !commands.includes('proxbox.guest.moreActions')) return commands;
  const context = JSON.parse(
    rowContext(row.id, { hasGuest: true, hasNode: true, menuTags: menuTags(model, row.id) }),
  );
  const groups = moreActionsOf(context, ['proxbox.supportsChanges', 'isWorkspaceTrusted']);
  return [...commands, ...groups.flatMap((group) => group.commands)];
}

function treeContext(row: TreeRow | undefined): WhenContext {
  return { ...always, view: 'proxbox.clusters', viewItem: row?.contextValue ?? assert.fail() };
}

function pageContext(model: FleetModel, id: string): WhenContext {
  const row = JSON.parse(rowContext(id, { hasGuest: true, hasNode: true, menuTags: menuTags(model, id) }));
  return { ...always, ...row, webviewId: 'proxbox.guests' };
}

describe('generated commands and menus', () => {
  it('are current; run node scripts/writeMenus.ts', () => {
    assert.deepEqual(withGeneratedMenus(manifest), manifest);
  });

  it('offer the same commands as the menus that another host evaluates', () => {
    const { model } = openModel({ demo: buildFleet('prod') });
    const { ids } = model.index('cluster:demo.prod');
    for (const id of [
      'cluster:demo.prod',
      ...ids.node,
      ...ids.guest,
      ...ids.ha,
      ...ids.rule,
      ...ids.storage,
    ]) {
      const row = {
        ...JSON.parse(rowContext(id, { hasGuest: true, hasNode: true, menuTags: menuTags(model, id) })),
        isSimulated: false,
      };
      assert.deepEqual(
        commandsOf(pageMenu(row, ['proxbox.supportsChanges', 'isWorkspaceTrusted'])).sort(),
        menuCommands('webview/context', pageContext(model, id)).sort(),
        id,
      );
    }
  });

  it('stay short, and offer the same commands in the tree and on pages', () => {
    const { model, clock } = openModel({ demo: buildFleet('prod') });
    const me = { permissions: ['operate_guests' as const], writes_enabled: false, writable_clusters: [] };
    model.setPermissions('demo', { connectionName: '', clusterNameOf: String, supportsChanges: true, me });
    const tree = createFleetTree(model, clock);
    const guests = ['guest:demo.prod/103', 'ha:demo.prod/vm:101'];
    for (const id of ['cluster:demo.prod', 'node:demo.prod/pve1', 'rule:demo.prod/db-apart', ...guests]) {
      const inTree = treeContext(tree.row(id));
      assert.ok(menuEntries('view/item/context', inTree).length <= (guests.includes(id) ? 20 : 12), id);
      // A page does not know whether a node is in maintenance, and only a page can reveal a row in the tree.
      const onPage = menuCommands('webview/context', pageContext(model, id)).filter(
        (command) => !/revealInTree|leaveMaintenance/.test(command),
      );
      assert.deepEqual(onPage, menuCommands('view/item/context', inTree), id);
    }
  });
});

describe("a guest's menu", () => {
  function open(records: Partial<FleetRecords>, id: string) {
    const { model, clock } = openModel({ demo: { ...buildFleet('prod'), ...records } }, { kind: 'proxmox' });
    const row = createFleetTree(model, clock).row(id);
    return {
      all: reachable(model, row),
      menus: [
        menuCommands('view/item/context', treeContext(row)),
        menuCommands('webview/context', pageContext(model, id)),
      ],
      entries: menuEntries('view/item/context', treeContext(row)).map(({ command }) => command),
    };
  }
  const guests = [buildGuest(150, { status: 'running', haManaged: 'notManaged' })];

  it('has at most 20 commands, also with a remedy', () => {
    const locked = {
      guests: [buildGuest(150, { lock: 'backup', haManaged: 'managed' })],
      resources: [buildResource(150)],
    };
    for (const { menus } of [open({ guests }, 'guest:demo.prod/150'), open(locked, 'ha:demo.prod/vm:150')])
      for (const commands of menus) assert.ok(commands.length <= 20, commands.join());
  });

  it('has the daily actions at its top level', () => {
    const { entries } = open({ guests }, 'guest:demo.prod/150');
    const daily =
      'shutdown reboot snapshot backup migrate clone rollBack restoreBackup delete editHardware editNotes';
    const others = ['row.openConsole', 'row.manageInProxmox', 'cluster.timeline'];
    for (const id of [...daily.split(' ').map((name) => `guest.${name}`), ...others])
      assert.ok(entries.includes(`proxbox.${id}`), id);
  });

  it('offers nothing that needs a cluster on a standalone node', () => {
    const clusters = [buildCluster('prod', { mode: 'standalone' })];
    const { all } = open({ clusters, guests, resources: [] }, 'guest:demo.prod/150');
    assert.ok(all.includes('proxbox.guest.rename'));
    assert.doesNotMatch(all.join(), /\.ha\.|HaStatus|placement|migrate|replicat/i);
  });
});

describe('a row menu omits operations that do not apply', () => {
  const guest = (over: object) => offered({ guests: [buildGuest(150, over)] }, 'guest:demo.prod/150');
  const alwaysOffered = 'migrate snapshot deleteSnapshot backup clone moveDisk';

  it('depending on the guest status', () => {
    assert.equal(guest({ status: 'running' }), `shutdown reboot stop suspend reset ${alwaysOffered}`);
    assert.equal(guest({ status: 'stopped' }), `start ${alwaysOffered}`);
    assert.equal(guest({ status: 'paused' }), `resume stop ${alwaysOffered}`);
    for (const status of ['guest-panicked', 'shutdown', 'a state of later versions'])
      assert.match(guest({ status }), /^stop (?!.*(start|reset|suspend))/, status);
    assert.match(guest({ status: null }), /^start resume shutdown reboot stop suspend reset/);
  });

  it('depending on the guest type', () => {
    assert.equal(guest({ kind: 'lxc', status: 'running' }), `shutdown reboot stop ${alwaysOffered}`);
    assert.equal(guest({ template: true, status: 'stopped' }), 'backup clone');
  });

  it('for HA resource rows too', () => {
    const guests = [buildGuest(150, { kind: 'lxc', status: 'running' })];
    const resources = [buildResource(150, { id: 'ha:prod/ct:150', sid: 'ct:150', kind: 'ct' })];
    assert.equal(
      offered({ guests, resources }, 'ha:demo.prod/ct:150'),
      `shutdown reboot stop ${alwaysOffered}`,
    );
  });
  it('but offers an HA guest the same restores as any other guest', () => {
    const fleet = { ...buildFleet('prod'), guests: [buildGuest(150)], resources: [buildResource(150)] };
    const { model, clock } = openModel({ demo: fleet });
    const row = createFleetTree(model, clock).row('ha:demo.prod/vm:150');
    const commands = reachable(model, row);
    for (const command of ['restoreBackup', 'testRestore'])
      assert.ok(commands.includes(`proxbox.guest.${command}`), command);
  });

  it('offers Unlock on both rows of a locked guest, and only the HA commands that the cluster supports', () => {
    const { model, clock } = openModel({
      demo: {
        ...buildFleet('prod'),
        guests: [buildGuest(150, { lock: 'backup' }), buildGuest(151)],
        resources: [buildResource(150), buildResource(151)],
      },
    });
    const tree = createFleetTree(model, clock);
    const shows = (command: string, rowId: string) =>
      menuCommands('view/item/context', treeContext(tree.row(rowId))).includes(command);
    const unlock = (rowId: string) => shows('proxbox.guest.unlock', rowId);
    assert.deepEqual(
      ['guest:demo.prod/150', 'ha:demo.prod/vm:150', 'guest:demo.prod/151', 'ha:demo.prod/vm:151'].map(
        unlock,
      ),
      [true, true, false, false],
    );
    const ha = (name: string) => shows(`proxbox.ha.${name}`, 'cluster:demo.prod');
    assert.deepEqual(['disarm', 'arm', 'createRule', 'createGroup'].map(ha), [true, false, true, false]);
  });

  it('on simulated nodes, which have maintenance mode but no web interface', () => {
    const maintenance = 'proxbox.node.enterMaintenance';
    const commands = [maintenance, 'proxbox.row.openInProxmox'];
    const offeredFor = (kind: 'demo' | 'proxmox') => {
      const { model, clock } = openModel({ demo: buildFleet('prod') }, { kind });
      const row = createFleetTree(model, clock).row('node:demo.prod/pve1');
      return menuCommands('view/item/context', treeContext(row)).filter((id) => commands.includes(id));
    };
    assert.deepEqual([offeredFor('proxmox'), offeredFor('demo')], [commands, [maintenance]]);
  });

  it('on pages too', () => {
    const tagsOf = (over: object, resource?: object) =>
      hiddenGuestMenuTags(
        buildGuest(150, over),
        resource === undefined ? undefined : buildResource(150, resource),
      );
    assert.match(tagsOf({ haManaged: 'notManaged' }), /remove_from_ha.* unlock recover$/);
    assert.doesNotMatch(tagsOf({ haManaged: 'notManaged' }), /add_to_ha/);
    assert.match(tagsOf({ lock: 'backup', haManaged: 'managed' }, { state: 'error' }), /add_to_ha$/);
  });
});

describe('a row menu disables operations that are currently unavailable', () => {
  const me = {
    permissions: ['operate_guests', 'operate_nodes', 'manage_ha'] as const,
    writes_enabled: true,
    writable_clusters: ['prod'],
  };
  /** Returns the disabled operations and the menu's reasons, and checks that the tree and the pages agree. */
  const disabledItems = (
    records: Partial<FleetRecords>,
    id: string,
    permissionOverrides: object = {},
  ): string => {
    const { model, clock } = openModel({ demo: { ...buildFleet('prod'), ...records } });
    const person = { ...me, permissions: [...me.permissions], ...permissionOverrides };
    model.setPermissions('demo', {
      connectionName: 'Office',
      clusterNameOf: (key: string) => key,
      supportsChanges: true,
      me: person,
    });
    const values = [createFleetTree(model, clock).row(id)?.contextValue ?? '', menuTags(model, id)];
    const [inTree, onPage] = values.map((value, side) => {
      const disabled = Object.entries(operations).flatMap(([operation, { command }]) => {
        if (command === null) return [];
        // A restore creates a guest, so it stays available for one that is locked or on an offline node.
        if (operation === 'restore' || operation === 'test_restore') return [];
        // Like Create VM beside them, downloads explain an obstacle when they are run.
        if (operation.startsWith('download_')) return [];
        // Only a problem or a job offers these.
        if (operation === 'start_service' || /replicat|backup_job/.test(operation)) return [];
        const { enablement = '' } =
          manifest.contributes.commands.find((one) => one.command === command) ?? {};
        const source = [...enablement.matchAll(/=~ \/(.*?)\/\)/g)][side]?.[1];
        assert.ok(source, command);
        assert.match(source, new RegExp(`\\b|${operation}\\)`), command);
        return new RegExp(source).test(value) ? [operation] : [];
      });
      const menu = manifest.contributes.menus[side === 0 ? 'view/item/context' : 'webview/context'] ?? [];
      const reasons = menu.flatMap(({ command, when = '', group }) => {
        if (group !== '2_remedy') return [];
        const source = /\/(\S*reason_\S*)\/$/.exec(when)?.[1];
        return command !== undefined && source !== undefined && new RegExp(source).test(value)
          ? [command.slice(8)]
          : [];
      });
      return `${disabled.join(' ')}: ${reasons.join(' ')}`;
    });
    assert.equal(inTree, onPage);
    return inTree ?? '';
  };
  const guest = (over: object, cluster: object = {}, permissionOverrides: object = {}) =>
    disabledItems(
      {
        clusters: [buildCluster('prod', cluster)],
        guests: [buildGuest(150, { status: 'running', haManaged: 'notManaged', ...over })],
      },
      'guest:demo.prod/150',
      permissionOverrides,
    );

  it('while the guest is locked', () => {
    assert.equal(guest({}), ': ');
    assert.match(guest({ lock: 'backup' }), /^shutdown reboot stop .* clone move_disk grow_disk: $/);
    assert.doesNotMatch(guest({ lock: 'backup' }), /add_to_ha/);
  });

  it('without quorum, except for those that still work', () => {
    const without = guest({}, { quorum: { state: 'notQuorate' } });
    assert.match(without, /^reboot migrate snapshot .*add_to_ha.*: off\.noQuorum$/);
    assert.doesNotMatch(without, /shutdown/);
  });

  it('while writes are off or the user lacks the permission', () => {
    assert.match(guest({}, {}, { writes_enabled: false }), /^start .*: intent\.turnOnWrites$/);
    assert.match(
      guest({}, {}, { permissions: ['manage_ha'] }),
      /^start .* move_disk grow_disk protect_backups: off\.notPermitted$/,
    );
    for (const id of ['node:demo.prod/pve1', 'cluster:demo.prod'])
      assert.match(
        disabledItems({}, id, { writable_clusters: [] }),
        /_(node|ha).*: intent\.turnOnWrites$/,
        id,
      );
  });

  it('while HA is frozen, if they depend on HA', () => {
    const frozen = { fencing: { state: 'disarmed', resourceMode: 'freeze' } };
    assert.match(guest({ haManaged: 'managed' }, frozen), /^shutdown stop migrate .*: ha\.arm$/);
    assert.doesNotMatch(guest({}, frozen), /shutdown/);
  });

  it('when the token lacks a privilege', () => {
    assert.equal(guest({}, { missingPrivileges: ['VM.Migrate'] }), 'migrate: off.notPermitted');
    const clusters = [buildCluster('prod', { missingPrivileges: ['Sys.PowerMgmt'] })];
    assert.match(
      disabledItems({ clusters }, 'node:demo.prod/pve1'),
      /^reboot_node shut_down_node.*: off\.notPermitted$/,
    );
  });

  it('while the HA resource is in the error state', () => {
    const guests = [buildGuest(150, { status: 'stopped', haManaged: 'managed', haState: 'error' })];
    const resources = [buildResource(150, { state: 'error' })];
    assert.match(
      disabledItems({ guests, resources }, 'ha:demo.prod/vm:150'),
      /^start migrate .*: ha\.recover$/,
    );
  });
});

describe("the Explorer's menu", () => {
  it('offers an upload only for a file on the machine that runs the extension', () => {
    const offers = (resourceScheme: string, runsRemotely: boolean): boolean =>
      menuCommands('explorer/context', {
        resourceFilename: 'rescue.iso',
        isWorkspaceTrusted: true,
        resourceScheme,
        'proxbox.runsRemotely': runsRemotely,
      }).includes('proxbox.storage.upload');
    assert.deepEqual(
      [
        offers('file', false),
        offers('vscode-remote', true),
        offers('vscode-remote', false),
        offers('vscode-vfs', true),
      ],
      [true, true, false, false],
    );
  });
});
