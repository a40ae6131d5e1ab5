import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { productVersion } from '../../../src/base/productVersion.ts';
import { connectionUrl } from '../../../src/client/connectionUrl.ts';
import { operationCommandIds } from '../../../src/contract/commandIds.ts';
import { aggregatorConfigSchema } from '../../../src/contract/config/aggregatorConfig.ts';
import { netboxContractMessages } from '../../../src/contract/netbox/netboxContractMessages.ts';
import { notificationKinds } from '../../../src/domain/alarms/alarmKinds.ts';
import {
  draftNode,
  draftToSetting,
  parseAddressInput,
  settingToDraft,
  updateTlsSettings,
  verifiesSsl,
} from '../../../src/extension/connections/connectionDraft.ts';
import { connectionSetupMessages } from '../../../src/extension/connections/connectionSetupMessages.ts';
import { isEndpoint } from '../../../src/extension/connections/endpointAddress.ts';
import { proxmoxConfig } from '../../../src/extension/connections/openConnection.ts';
import { tlsPromptMessages } from '../../../src/extension/connections/tlsPromptMessages.ts';
import { prepareDisableHttps, withoutVerification } from '../../../src/extension/connections/tlsSettings.ts';
import { notificationSettingKey } from '../../../src/extension/notifications/notificationSettingKey.ts';
import {
  type ConnectionSetting,
  newConnectionId,
  type ProxmoxSetting,
  parseConnectionSettings,
  preserveInvalidClusters,
} from '../../../src/extension/settings/connectionSettings.ts';
import { parseNetBoxSetting, toNetBoxInput } from '../../../src/extension/settings/netboxSetting.ts';
import { settingMessages } from '../../../src/extension/settings/settingMessages.ts';
import { thresholdSettings } from '../../../src/extension/settings/thresholdSettings.ts';
import { commandTable } from '../../../src/ui/flows/commandTable.ts';
import { hostMessages } from '../../../src/ui/host/hostMessages.ts';
import { guestGroupingLabels, guestGroupings } from '../../../src/ui/tree/guestGrouping.ts';
import { inOrder } from '../../support/expectedTexts.ts';
import { messagePattern } from '../../support/messagePattern.ts';

const manifest = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8')) as {
  version: string;
  contributes: {
    commands: { command: string; title: string }[];
    menus: Record<string, ({ command: string; when?: string } | { submenu: string; when?: string })[]>;
    submenus: { id: string }[];
    configuration: { properties: Record<string, { scope?: string; type?: unknown; default?: unknown }> }[];
  };
};
const properties = Object.fromEntries(
  manifest.contributes.configuration.flatMap((group) => Object.entries(group.properties)),
);

describe('NetBox setting', () => {
  it('takes the scheme from useHttps and certificate verification from verifySsl', () => {
    for (const [useHttps, verifySsl, url] of [
      [false, true, 'http://netbox.example.net:8000/netbox'],
      [true, true, 'https://netbox.example.net:8000/netbox'],
      [true, false, 'https://netbox.example.net:8000/netbox'],
    ] as const) {
      const setting = parseNetBoxSetting({
        host: 'netbox.example.net',
        port: 8000,
        path: '/netbox/',
        useHttps,
        verifySsl,
        sites: { prod: 'berlin', lab: 'paris' },
      });
      assert.ok(setting !== null && !('validationError' in setting));
      const netbox = toNetBoxInput(setting, 'nbt_a.b', ['prod']);
      assert.deepEqual([netbox.url, netbox.verifyTls, netbox.sites], [url, verifySsl, { prod: 'berlin' }]);
      const clusters = [{ name: 'prod', endpoints: [{ url: 'https://pve1:8006', noCredential: true }] }];
      assert.equal(aggregatorConfigSchema.safeParse({ clusters, netbox }).success, true);
    }
  });
  it('names the invalid field, and treats an empty setting as unset', () => {
    assert.equal(parseNetBoxSetting({}), null);
    assert.match(JSON.stringify(parseNetBoxSetting({ host: 'a', overwrite: { vm_nmae: true } })), /vm_nmae/);
    assert.deepEqual(parseNetBoxSetting({ host: 'a:b:c' }), {
      validationError: `host: ${settingMessages.invalidHost()}`,
    });
    assert.ok(
      JSON.stringify(parseNetBoxSetting({ host: 'https://a' })).includes(
        `host: ${settingMessages.hostHasUrlParts()}`,
      ),
    );
    const pinned = { host: 'a', useHttps: false, fingerprint: Array(32).fill('AB').join(':') };
    assert.match(
      JSON.stringify(parseNetBoxSetting(pinned)),
      inOrder(`fingerprint: ${netboxContractMessages.pinRequiresHttps()}`),
    );
  });
});

describe('manifest', () => {
  it('declares every command of the command table', () => {
    const declared = manifest.contributes.commands.map(({ command }) => command).sort();
    assert.deepEqual(
      Object.keys(commandTable).filter((id) => !declared.includes(id)),
      [],
    );
  });
  it('has a flow for the command of every operation', () => {
    assert.deepEqual(
      operationCommandIds.filter((id) => !Object.hasOwn(commandTable, id)),
      [],
    );
  });
  it('names only declared commands in menus', () => {
    const declared = new Set(manifest.contributes.commands.map(({ command }) => command));
    for (const items of Object.values(manifest.contributes.menus))
      for (const item of items) if ('command' in item) assert.ok(declared.has(item.command), item.command);
  });
  it('defines items for exactly the submenus that it uses', () => {
    const declared = manifest.contributes.submenus.map(({ id }) => id).sort();
    const menus = Object.entries(manifest.contributes.menus);
    const opened = menus.flatMap(([, items]) =>
      items.flatMap((item) => ('submenu' in item ? item.submenu : [])),
    );
    assert.deepEqual([...new Set(opened)].sort(), declared);
    assert.deepEqual(
      menus
        .map(([id]) => id)
        .filter((id) => id.startsWith('proxbox.'))
        .sort(),
      declared,
    );
  });
  it('offers each guest grouping once, with a check mark on the current one', () => {
    const items = manifest.contributes.menus['proxbox.groupBy'] ?? [];
    for (const grouping of guestGroupings) {
      const shown = items.flatMap((item) =>
        'command' in item && item.command.toLowerCase().startsWith(`proxbox.view.groupby${grouping}`)
          ? [[item.command.endsWith('Ticked'), item.when]]
          : [],
      );
      assert.deepEqual(shown, [
        [false, `proxbox.guestGrouping != ${grouping}`],
        [true, `proxbox.guestGrouping == ${grouping}`],
      ]);
      const ticked = manifest.contributes.commands.find(
        ({ command }) => command.toLowerCase() === `proxbox.view.groupby${grouping}ticked`,
      );
      assert.equal(ticked?.title, `✓ ${guestGroupingLabels[grouping]}`);
    }
  });
  it('gives every setting window scope, because machine scope hides user settings in remote windows', () => {
    for (const key of Object.keys(properties)) assert.equal(properties[key]?.scope, 'window', key);
  });
  it('has a setting for each notification kind, enabled by default', () => {
    const switches = Object.entries(properties).filter(
      ([key, { type }]) => key.startsWith('proxbox.notifications.') && type === 'boolean',
    );
    assert.deepEqual(
      switches.map(([key]) => key).sort(),
      notificationKinds.map((kind) => `proxbox.${notificationSettingKey(kind)}`).sort(),
    );
    for (const [key, property] of switches) assert.equal(property.default, true, key);
  });
  it('has the same version as the product', () => {
    assert.equal(manifest.version, productVersion);
  });
});

describe('threshold settings', () => {
  it('configure the built-in aggregator, and are ignored if they are invalid', () => {
    const values: Record<string, unknown> = {
      'thresholds.storagePercent': 80,
      'thresholds.memoryPercent': 0.9,
      'thresholds.cpuPercent': '90',
      'thresholds.backupAgeHours': 36,
    };
    assert.deepEqual(
      thresholdSettings((name) => values[name]),
      { storage: { warning: 80 }, backupAgeHours: 36 },
    );
    for (const name of Object.keys(values)) assert.ok(`proxbox.${name}` in properties, name);
  });
});

describe('connection settings', () => {
  const demo = { id: 'demo', name: 'Demo', kind: 'demo' };
  it('skip only the invalid entries, and name the invalid field', () => {
    const { connections, problems } = parseConnectionSettings([
      demo,
      { id: 'bad', name: 'x', kind: 'aggregator', host: 'https://h', port: 8800 },
      'nonsense',
      { ...demo, name: 'again' },
      { ...demo, id: 'token', token: 'secret' },
    ]);
    assert.deepEqual(
      connections.map(({ id }) => id),
      ['demo'],
    );
    assert.equal(problems.length, 4);
    assert.match(problems[0]?.message ?? '', /^host:/);
  });
  const proxmox = (...clusters: unknown[]): object => ({ id: 'pve', name: 'pve', kind: 'proxmox', clusters });
  const cluster = (name: string, host: string) => ({ name, endpoints: [{ host }] });
  it('reject an invalid host', () => {
    for (const host of ['pve1:8006', '%zz', 'a b', 'x@y', 'pve1/x'])
      assert.equal(parseConnectionSettings([proxmox(cluster('lab', host))]).connections.length, 0, host);
    const aggregator = { id: 'a', name: 'a', kind: 'aggregator', host: 'agg:8800', port: 8800 };
    assert.equal(parseConnectionSettings([aggregator]).problems.length, 1);
    for (const host of ['pve1', '10.0.0.1', '2001:db8::1', '[2001:db8::1]', 'pve1.example.net'])
      assert.deepEqual(parseConnectionSettings([proxmox(cluster('lab', host))]).problems, [], host);
  });
  it('skip an invalid cluster but keep its connection', () => {
    const good = cluster('lab', 'pve1');
    const list = [cluster('bad', '%zz'), good, cluster('lab', 'pve9'), 'nonsense'];
    const { connections, problems } = parseConnectionSettings([proxmox(...list)]);
    const [setting] = connections;
    assert.ok(setting?.kind === 'proxmox');
    assert.deepEqual(
      setting.clusters.map(({ name, endpoints }) => [name, endpoints[0]?.host]),
      [['lab', 'pve1']],
    );
    assert.deepEqual(
      problems.map(({ message }) => message.split(':')[0]),
      ['clusters.0', 'clusters.2', 'clusters.3'],
    );
    const saved = preserveInvalidClusters(proxmox(...list), { ...setting, name: 'renamed' }) as {
      clusters: unknown[];
    };
    assert.deepEqual(saved.clusters.slice(1), [list[0], list[2], list[3]]);
  });
  it('report the cluster error if no cluster of a connection is valid', () => {
    assert.equal(
      parseConnectionSettings([proxmox(cluster('bad', '%zz'))]).problems[0]?.message,
      `clusters.0.endpoints.0.host: ${settingMessages.invalidHost()}`,
    );
  });
  it('report one error if the setting is not a list', () => {
    assert.equal(parseConnectionSettings({ a: 1 }).problems.length, 1);
    assert.deepEqual(parseConnectionSettings(undefined), { connections: [], problems: [] });
  });
  it('get a valid ID of their own, even if their names are equal', () => {
    const names = ['Prod API!', 'Prod API!', '…', '…', 'x'.repeat(60)];
    const list = names.map((name) => ({ id: newConnectionId(name), name, kind: 'demo' }));
    assert.deepEqual(parseConnectionSettings(list).problems, []);
    assert.match(list[0]?.id ?? '', /^prod-api-/);
  });
});

describe('the clusters of one connection', () => {
  const setting: ProxmoxSetting = {
    id: 'pve',
    name: 'pve',
    enabled: true,
    kind: 'proxmox',
    clusters: ['lab', 'prod'].map((name) => ({
      name,
      endpoints: ['1', '2'].map((number) => ({ host: `${name}${number}`, port: 8006, verifySsl: true })),
    })),
  };
  const holding = (tokens: Record<string, string>) => ({
    read: () => Promise.resolve({ state: 'found' as const, secret: { kind: 'proxmox' as const, tokens } }),
  });

  it('are all configured when one of them has no token', async () => {
    const { clusters } = await proxmoxConfig(setting, holding({ lab: 'ops@pve!console=abc' }));
    const parsed = aggregatorConfigSchema.parse({ clusters });
    assert.deepEqual(
      parsed.clusters.map(({ name, endpoints }) => [name, endpoints[0]?.token === 'ops@pve!console=abc']),
      [
        ['lab', true],
        ['prod', false],
      ],
    );
    assert.deepEqual(
      [parsed.clusters[1]?.endpoints[0]?.token, parsed.clusters[1]?.endpoints[0]?.noCredential],
      [undefined, true],
    );
  });

  it('use the configured API timeout, or the default', async () => {
    const deadlineMs = async (over: Partial<ProxmoxSetting>) =>
      aggregatorConfigSchema.parse(
        await proxmoxConfig({ ...setting, ...over }, holding({ lab: 'ops@pve!console=abc' })),
      ).callDeadlineMs;
    assert.deepEqual([await deadlineMs({ callDeadlineSeconds: 20 }), await deadlineMs({})], [20_000, 5_000]);
    const { connections } = parseConnectionSettings([{ ...setting, callDeadlineSeconds: 3 }]);
    assert.deepEqual(connections, [], 'Proxmox takes 3 seconds to reject a token');
  });

  it('fail to connect if none has a token', async () => {
    for (const tokens of [
      {},
      { constructor: 'x' },
      JSON.parse('{"__proto__":"x"}') as Record<string, string>,
    ])
      await assert.rejects(
        proxmoxConfig(setting, holding(tokens)),
        messagePattern(hostMessages.tokenNotStored, { clusters: 'lab, prod' }),
      );
  });

  it('name the keyring as a cause of a missing token', () =>
    assert.rejects(proxmoxConfig(setting, holding({})), /keyring/));

  it('stay verified when verification is turned off for one node', () => {
    const off = (endpoint: string | null): string[] | null => {
      const changed = withoutVerification(setting, endpoint) as ProxmoxSetting | null;
      return (
        changed?.clusters.flatMap(({ endpoints }) =>
          endpoints.filter(({ verifySsl }) => !verifySsl).map(({ host }) => host),
        ) ?? null
      );
    };
    assert.deepEqual(off('prod2:8006'), ['prod2']);
    assert.equal(off(null), null);
    assert.equal(off('elsewhere:8006'), null);
    const lone: ConnectionSetting = {
      ...setting,
      clusters: [{ name: 'lab', endpoints: [{ host: 'lab1', port: 8006, verifySsl: true }] }],
    };
    assert.equal(
      (withoutVerification(lone, null) as ProxmoxSetting).clusters[0]?.endpoints[0]?.verifySsl,
      false,
    );
  });
});

describe('turning off HTTPS', () => {
  const server: ConnectionSetting = {
    id: 'a',
    name: 'prod-api',
    enabled: true,
    kind: 'aggregator',
    host: 'agg.example.net',
    port: 8800,
    useHttps: true,
    verifySsl: true,
  };
  const fingerprint = 'AB'.repeat(32);

  it('requires a confirmation that explains the risk', () => {
    const plain = prepareDisableHttps(server);
    assert.ok(plain?.state === 'ask');
    assert.equal(plain.detail, tlsPromptMessages.disableHttpsDetail());
    assert.deepEqual(plain.updatedSetting, { ...server, useHttps: false });
  });

  it('is rejected for a connection with a pinned certificate', () => {
    assert.equal(prepareDisableHttps({ ...server, fingerprint })?.state, 'refused');
    const { problems } = parseConnectionSettings([{ ...server, useHttps: false, fingerprint }]);
    assert.equal(problems[0]?.message, `fingerprint: ${settingMessages.pinRequiresHttps()}`);
    assert.deepEqual(parseConnectionSettings([{ ...server, fingerprint }]).problems, []);
  });

  it('removes the pinned certificate in the wizard', () => {
    const draft = settingToDraft({ ...server, fingerprint });
    assert.deepEqual(draftToSetting({ ...draft, useHttps: false }, 'a'), { ...server, useHttps: false });
  });

  it('is never done directly by a page action', () => {
    const code = readFileSync(
      new URL('../../../src/extension/commands/connection/connectionAction.ts', import.meta.url),
      'utf8',
    );
    assert.doesNotMatch(code, /useHttps: (?!true)/);
  });
});

describe('editing a connection', () => {
  const mixed: ConnectionSetting = {
    id: 'pve',
    name: 'pve',
    enabled: true,
    kind: 'proxmox',
    clusters: [
      {
        name: 'lab',
        endpoints: [
          { host: 'n1', port: 8006, verifySsl: false },
          { host: 'n2', port: 8006, verifySsl: true, caFile: '/etc/ca.pem' },
          { host: 'n3', port: 8006, verifySsl: true, fingerprint: 'AB'.repeat(32) },
        ],
      },
    ],
  };

  it('keeps the TLS settings of every node', () => {
    const draft = settingToDraft(mixed);
    assert.equal(verifiesSsl(draft), null);
    assert.deepEqual(draftToSetting({ ...draft, name: 'pve' }, 'pve'), mixed);
  });

  it('changes all nodes or a selected one, and verifies new nodes', () => {
    const draft = settingToDraft(mixed);
    updateTlsSettings(draft, { verifySsl: false }, ({ host }) => host === 'n2');
    draft.nodes.push(draftNode('n4', 8006));
    assert.deepEqual(
      draft.nodes.map(({ verifySsl }) => verifySsl),
      [false, false, true, true],
    );
    assert.equal(draft.nodes[1]?.caFile, '/etc/ca.pem');
    updateTlsSettings(draft, { verifySsl: true });
    assert.equal(verifiesSsl(draft), true);
  });
});

describe('typed addresses', () => {
  const cases: readonly (readonly [string, object])[] = [
    ['pve1', { host: 'pve1', port: null, https: null }],
    ['pve1:8006', { host: 'pve1', port: 8006, https: null }],
    [' https://a.example:8800/x ', { host: 'a.example', port: 8800, https: true }],
    ['http://a.example', { host: 'a.example', port: 80, https: false }],
    ['https://a.example', { host: 'a.example', port: 443, https: true }],
    ['2001:db8::1', { host: '2001:db8::1', port: null, https: null }],
    ['[2001:db8::1]:8006', { host: '2001:db8::1', port: 8006, https: null }],
  ];
  for (const [typed, expected] of cases) {
    it(`parse "${typed}"`, () => assert.deepEqual(parseAddressInput(typed), expected));
  }
  for (const typed of ['', 'ftp://x', 'https://root:pw@x', 'a b', 'host:99999']) {
    it(`reject "${typed}" with a message`, () => assert.ok('validationError' in parseAddressInput(typed)));
  }
  it('distinguish an invalid port from an invalid address', () => {
    const errorFor = (typed: string) => Reflect.get(parseAddressInput(typed), 'validationError');
    assert.equal(errorFor('pve1:99999'), connectionSetupMessages.portOutOfRange());
    assert.equal(errorFor('a b'), connectionSetupMessages.addressInvalid());
  });
  it('match the endpoint in an error', () => {
    assert.equal(isEndpoint({ host: 'PVE1', port: 8006 }, 'pve1:8006'), true);
    assert.equal(isEndpoint({ host: 'pve2', port: 8006 }, 'pve1:8006'), false);
    assert.equal(isEndpoint({ host: '::1', port: 1 }, '[::1]:1'), true);
  });
});

describe('the URL of a connection', () => {
  it('takes its scheme only from useHttps', () => {
    assert.equal(connectionUrl({ host: 'h', port: 1, useHttps: false }), 'http://h:1');
    assert.equal(connectionUrl({ host: 'h', port: 1, useHttps: true }), 'https://h:1');
    assert.equal(connectionUrl({ host: '::1', port: 1, useHttps: true }), 'https://[::1]:1');
  });
});

describe('threshold overrides in the settings', () => {
  it('skip only the invalid entries', () => {
    const values: Record<string, unknown> = {
      'thresholds.smartIntervalHours': 0,
      'thresholds.guestAgentIntervalMinutes': -1,
      'thresholds.storages': { nas: { warning: 97 }, tank: { warning: 0.5 } },
      'thresholds.tags': 'db',
    };
    assert.deepEqual(
      thresholdSettings((name) => values[name]),
      { smartIntervalHours: 0, storages: { nas: { warning: 97 } } },
    );
  });
});
