import assert from 'node:assert/strict';
import { freePort } from '../../../scripts/lib/processes.ts';
import { findSshd } from '../../../scripts/lib/sshd.mjs';
import { hardwareDiscoveryMessages } from '../../../src/aggregator/plugin/hardware/hardwareDiscoveryMessages.ts';
import type { MessageFormat } from '../../../src/base/messageCatalog.ts';
import { httpMessages } from '../../../src/http/httpMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';
import { settingsPath } from '../../support/netbox/netboxFields.ts';
import type { Row } from '../../support/netbox/netboxRow.ts';
import { hardwareOutputs } from '../../support/plugin/hardwareOutputs.ts';
import { type SshServer, startSshServer } from '../../support/plugin/sshServer.ts';
import { BranchFixture } from './pluginBranchHarness.ts';

const devices = '/dcim/devices/';
const interfaces = '/dcim/interfaces/';

const describeWithSshd = findSshd() === undefined ? describe.skip : describe;

describeWithSshd('hardware discovery over SSH', () => {
  let sshd: SshServer;
  let world: BranchFixture;
  /** SSH credentials by the name of their node. */
  let credentials: Record<string, Row>;

  before(async () => {
    sshd = await startSshServer();
  });
  after(() => sshd.stop());

  beforeEach(async () => {
    world = await BranchFixture.start();
    const { tables, intercept } = world.netbox.standIn ?? assert.fail();
    // Every device gets a loopback address, so that no other host is ever contacted.
    for (const [index, { id }] of tables.all(devices).entries()) {
      const [nic] = ['nic7', 'nic8', 'a;id'].map((name) =>
        tables.put(interfaces, { device: id, name, type: 'other' }),
      );
      const address = tables.put('/ipam/ip-addresses/', {
        address: `127.0.1.${index + 1}/8`,
        assigned_object_type: 'dcim.interface',
        assigned_object_id: nic,
      });
      Object.assign(tables.get('/ipam/ip-addresses/', address) ?? {}, { address: '127.0.0.1/8' });
      Object.assign(tables.get(devices, id) ?? {}, { primary_ip4: address });
    }
    credentials = {};
    const nodes = tables.all('/plugins/proxbox/proxmox-nodes/');
    (world.netbox.standIn ?? assert.fail()).intercept = (request) => {
      if (!request.path.includes('/ssh-credentials/')) return intercept(request);
      const stored = nodes.filter(({ name }) => String(name) in credentials);
      const node = stored.find(({ id }) => request.path.includes(`/by-node/${id}/`));
      const login = {
        username: sshd.username,
        port: sshd.port,
        private_key: sshd.privateKey,
        password: '',
        sudo_required: true,
      };
      const body =
        node === undefined
          ? { next: null, results: stored.map(({ id }) => ({ id, node: id })) }
          : {
              node_id: node.id,
              ...login,
              known_host_fingerprint: sshd.fingerprints.ed25519,
              ...credentials[String(node.name)],
            };
      return { status: 200, body: JSON.stringify(body) };
    };
    sshd.setOutputs(hardwareOutputs('nic7', 'nic8'));
  });
  afterEach(() => world.stop());

  const discover = async (
    settings: Row = { hardware_discovery_enabled: true },
  ): Promise<readonly string[]> => {
    await world.netbox.change(settingsPath, 1, settings);
    const { ok, warnings } = await world.plugin.stage('/dcim/devices/interfaces/create', {
      proxmox_endpoint_ids: String(world.endpoints.lab),
    });
    assert.equal(ok, true);
    const patterns = [
      hardwareDiscoveryMessages.failed,
      hardwareDiscoveryMessages.skipped,
      hardwareDiscoveryMessages.nodesUnreadable,
      hardwareDiscoveryMessages.serialPreserved,
      hardwareDiscoveryMessages.macPreserved,
    ].map((format) => messagePattern(format as MessageFormat<string>));
    return warnings.filter((text) => patterns.some((pattern) => pattern.test(text)));
  };
  const serialOf = async (node: string) => (await world.netbox.getByName(devices, node)).serial;
  const writes = () => world.netbox.standIn?.requests.filter(({ method }) => method !== 'GET').length;

  it('does not contact an address that the plugin blocks', async () => {
    credentials = { pve1: {} };
    await discover({
      hardware_discovery_enabled: true,
      explicitly_blocked_ip_ranges: '127.0.0.1/32',
    });
    assert.deepEqual(sshd.commands(), []);
    await discover({ explicitly_blocked_ip_ranges: '192.0.2.0/24' });
    assert.notDeepEqual(sshd.commands(), []);
  });

  it("only fills empty fields if the plugin's flag is off", async () => {
    credentials = { pve1: {} };
    const statesPath = '/plugins/proxbox/sync-state/interfaces/';
    await discover({ hardware_discovery_enabled: true, overwrite_node_interface_custom_fields: false });
    await world.netbox.change(statesPath, Number((await world.netbox.all(statesPath))[0]?.id), {
      nic_speed_gbps: 10,
    });
    const speedAfter = async (isOn: boolean): Promise<unknown> => {
      await discover({ overwrite_node_interface_custom_fields: isOn });
      return (await world.netbox.all(statesPath))[0]?.nic_speed_gbps;
    };
    assert.deepEqual([await speedAfter(false), await speedAfter(true)], [10, 25]);
  });

  it('runs only when turned on, with fixed commands, and writes nothing the second time', async () => {
    credentials = { pve1: {} };
    await discover({});
    assert.deepEqual(sshd.commands(), []);

    await discover();
    assert.deepEqual(sshd.commands(), [
      'dmidecode -t 1',
      'dmidecode -t 3',
      'ip -o link show',
      'ethtool nic7',
      'ethtool nic8',
    ]);
    assert.equal(await serialOf('pve1'), '7XK4Q93');
    const state = (await world.netbox.all('/plugins/proxbox/sync-state/devices/')).find(
      (row) => row.proxmox_node_name === 'pve1',
    );
    assert.deepEqual(
      [state?.hardware_chassis_manufacturer, state?.hardware_chassis_product],
      ['Dell Inc.', 'PowerEdge R650'],
    );
    const links = await world.netbox.all('/plugins/proxbox/sync-state/interfaces/');
    assert.deepEqual(
      links.map((row) => [row.nic_speed_gbps, row.nic_duplex, row.nic_link]),
      [
        [25, 'full', true],
        [null, '', false],
      ],
    );
    const macs = async () =>
      (await world.netbox.all(interfaces)).flatMap(
        (nic) => (nic.primary_mac_address as Row | null)?.mac_address ?? [],
      );
    assert.deepEqual(await macs(), []);

    await discover({ hardware_discovery_sync_nic_macs: true });
    assert.deepEqual(await macs(), ['B0:7B:25:00:00:01', 'B0:7B:25:00:00:02']);
    const before = writes() ?? 0;
    await discover();
    assert.equal(writes(), before + 1, 'only the change of the settings');
  });

  it('skips a node that is unreachable or whose host key changed, and completes the others', async () => {
    credentials = {
      pve1: { known_host_fingerprint: sshd.fingerprints.unrelated },
      pve2: { port: await freePort() },
      pve3: { known_host_fingerprint: sshd.fingerprints.ecdsa, private_key: '', password: sshd.password },
    };
    const warnings = await discover();
    assert.deepEqual(await Promise.all(['pve1', 'pve2', 'pve3'].map(serialOf)), ['', '', '7XK4Q93']);
    assert.equal(sshd.commands().length, 5);
    assert.equal(warnings.length, 2);
    assert.ok(warnings.find((text) => text.includes('pve1'))?.includes(sshd.fingerprints.ed25519));
    assert.match(
      warnings.find((text) => text.includes('pve2')) ?? '',
      messagePattern(httpMessages.connectionRefused),
    );
  });

  it('reports a rejected login, an unreadable key and oversized output without leaking secrets', async () => {
    credentials = {
      pve1: { private_key: '', password: 'wrong-secret' },
      pve2: { private_key: 'broken-secret' },
      pve3: {},
    };
    sshd.setOutputs({ 'dmidecode -t 1': 'x'.repeat(1_100_000) });
    const warnings = await discover();
    assert.equal(warnings.length, 3);
    assert.doesNotMatch(warnings.join(), /-secret/);
    assert.deepEqual(sshd.commands(), ['dmidecode -t 1']);
  });

  it("falls back to sudo, follows a replaced chassis, and keeps a user's serial number", async () => {
    credentials = { pve1: {}, pve2: {} };
    await discover();
    await world.netbox.change(devices, Number((await world.netbox.getByName(devices, 'pve2')).id), {
      serial: 'entered',
    });
    const outputs = Object.entries(hardwareOutputs('nic7', 'nic8', 'NEW1'));
    sshd.setOutputs(
      Object.fromEntries(outputs.map(([command, text]) => [command.replace(/^dmi/, 'sudo -n dmi'), text])),
    );
    await discover();
    assert.deepEqual(await Promise.all(['pve1', 'pve2'].map(serialOf)), ['NEW1', 'entered']);
  });
});
