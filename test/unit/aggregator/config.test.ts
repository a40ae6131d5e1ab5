import assert from 'node:assert/strict';
import { resolveConfig, secretsOf } from '../../../src/aggregator/config/config.ts';
import { ConfigError, parseConfig, parseConfigText } from '../../../src/aggregator/config/parseConfig.ts';
import { decodeConfig } from '../../../src/base/decodeConfig.ts';
import { configFileMessages } from '../../../src/contract/config/configFileMessages.ts';
import { configSchemaMessages } from '../../../src/contract/config/configSchemaMessages.ts';
import { sourceMessages } from '../../../src/contract/source/sourceMessages.ts';
import { messagePattern } from '../../support/messagePattern.ts';

const token = 'root@pam!console=11111111-2222-3333-4444-555555555555';
const key = 'a-key-of-at-least-thirty-two-characters';

function problemsOf(work: () => unknown): readonly string[] {
  try {
    work();
  } catch (error) {
    assert.ok(error instanceof ConfigError, String(error));
    return error.problems;
  }
  return assert.fail('was accepted');
}

/** Matches a problem that consists of exactly this path and schema message. */
function schemaProblem(path: string, message: string): RegExp {
  return new RegExp(`^${`${path}: ${message}`.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}$`);
}
function withEndpoint(endpoint: Record<string, unknown>): unknown {
  return { clusters: [{ name: 'lab', endpoints: [{ url: 'https://pve1:8006', token }, endpoint] }] };
}

describe('aggregator configuration', () => {
  const yaml = `
# comments are fine
clusters:
  - name: lab
    endpoints:
      - url: https://pve1.example:8006
        tokenEnv: LAB_TOKEN
        verifyTls: false
      - url: https://pve2.example:8006
        username: root@pam
        passwordEnv: LAB_PASSWORD
        caFile: /etc/ca.pem
apiKeys:
  - keyEnv: CONSOLE_KEY
    label: console
`;

  it('ignores the removed switches of the safety checks, but no other unknown key', () => {
    for (const removed of ['enforceNodeSafety: true', 'enforceNodeSafety: false', 'guards: { strict: true }'])
      assert.deepEqual(parseConfigText(`${yaml}${removed}`), parseConfigText(yaml), removed);
    assert.equal(problemsOf(() => parseConfigText(`${yaml}enforceSafety: true`)).length, 1);
  });

  it('reads YAML and fills in defaults', () => {
    const config = parseConfigText(yaml);
    assert.equal(config.clusters[0]?.endpoints.length, 2);
    assert.deepEqual(
      [config.pollIntervalMs, config.callDeadlineMs, config.rateLimitPerMinute],
      [5_000, 5_000, 300],
    );
  });

  it('reads UTF-8 and UTF-16 with any line endings', () => {
    const expected = parseConfigText(yaml);
    const saved: Readonly<Record<string, Buffer>> = {
      'UTF-8 with a BOM': Buffer.from(`\ufeff${yaml}`),
      'UTF-16': Buffer.from(`\ufeff${yaml}`, 'utf16le'),
      'UTF-16 without a BOM': Buffer.from(yaml.trim(), 'utf16le'),
      'UTF-16 big-endian': Buffer.from(`\ufeff${yaml}`, 'utf16le').swap16(),
      'CRLF line endings': Buffer.from(yaml.replaceAll('\n', '\r\n')),
      'CR line endings': Buffer.from(yaml.replaceAll('\n', '\r')),
      'tabs after colons': Buffer.from(yaml.replaceAll(': ', ':\t')),
      'Latin-1 in a comment': Buffer.from(yaml.replace('fine', 'schön'), 'latin1'),
      'comment-only sections': Buffer.from(`${yaml}store:\n  # sqlite: store.db\nhistory:\n`),
    };
    for (const [how, bytes] of Object.entries(saved))
      assert.deepEqual(parseConfigText(decodeConfig(bytes)), expected, how);
  });

  it('explains syntax errors and missing values', () => {
    const inSecondLine = (problem: string) => configFileMessages.atPosition({ line: 2, column: 1, problem });
    const cases: readonly (readonly [string, string])[] = [
      ['clusters:\n\t- name: lab', inSecondLine(sourceMessages.tabIndentation())],
      ['clusters:\n  # - name: lab', configFileMessages.missingClusters()],
      ['', configFileMessages.missingClusters()],
      [
        'clusters:\n  - name: lab\n    endpoints:',
        `clusters[0].endpoints: ${configFileMessages.missingValue()}`,
      ],
      ['clusters: []\nclusters: []', inSecondLine(sourceMessages.duplicateKey({ key: 'clusters' }))],
    ];
    for (const [text, message] of cases) assert.equal(problemsOf(() => parseConfigText(text))[0], message);
    const latin = Buffer.from('clusters: []\nstore: { sqlite: /srv/bücher.db }', 'latin1');
    assert.match(
      problemsOf(() => parseConfigText(decodeConfig(latin)))[0] ?? '',
      messagePattern(configFileMessages.notUtf8, { path: 'store.sqlite' }),
    );
  });

  it('reads JSON', () => {
    const config = parseConfigText(
      JSON.stringify({ clusters: [], apiKeys: [{ key }], pollIntervalMs: 1_000 }),
    );
    assert.equal(config.pollIntervalMs, 1_000);
  });

  it('accepts tokens whose user name is an email address, also from the environment', () => {
    const mailToken = `jane.doe@example.com@entra!console=11111111-2222-3333-4444-555555555555`;
    const endpoints = [
      { url: 'https://pve1', token: mailToken },
      { url: 'https://pve2', tokenEnv: 'TOKEN' },
    ];
    const { clusters } = resolveConfig(parseConfig({ clusters: [{ name: 'prod', endpoints }] }), {
      TOKEN: `PVEAPIToken=${mailToken}`,
    });
    assert.deepEqual(
      clusters[0]?.endpoints.map(({ credential }) => credential),
      [
        { kind: 'token', token: mailToken },
        { kind: 'token', token: mailToken },
      ],
    );
  });

  it('substitutes environment variables', () => {
    const resolved = resolveConfig(parseConfigText(yaml), {
      LAB_TOKEN: token,
      LAB_PASSWORD: 'pass word',
      CONSOLE_KEY: key,
      OTHER: 'never read',
    });
    assert.deepEqual(resolved.clusters, [
      {
        name: 'lab',
        endpoints: [
          {
            url: 'https://pve1.example:8006',
            credential: { kind: 'token', token },
            verifyTls: false,
            fingerprint: null,
            caFile: null,
            clusterCa: null,
          },
          {
            url: 'https://pve2.example:8006',
            credential: { kind: 'password', username: 'root@pam', password: 'pass word' },
            verifyTls: true,
            fingerprint: null,
            caFile: '/etc/ca.pem',
            clusterCa: null,
          },
        ],
      },
    ]);
    assert.deepEqual(resolved.apiKeys, [{ key, label: 'console', actor: 'console', permissions: ['view'] }]);
    assert.equal(resolved.store, null);
    assert.deepEqual(
      new Set(secretsOf(resolved)),
      new Set([key, token, token.split('=')[1] ?? '', 'pass word']),
    );
  });

  it('resolves the store and treats its password as a secret', () => {
    const url = 'postgres://proxbox:hunt%40er2@db.example/proxbox';
    const shared = resolveConfig(parseConfig({ clusters: [], store: { postgresEnv: 'STORE' } }), {
      STORE: url,
    });
    assert.deepEqual(shared.store, { kind: 'postgres', url });
    assert.deepEqual(secretsOf(shared), [url, 'hunt%40er2', 'hunt@er2']);
    const own = resolveConfig(parseConfig({ clusters: [], store: { sqlite: './a.db' } }), {});
    assert.deepEqual(own.store, { kind: 'sqlite', file: './a.db' });
    assert.deepEqual(
      problemsOf(() => parseConfig({ clusters: [], store: { sqlite: './a.db', postgres: url } })),
      [`store: ${configSchemaMessages.oneStore()}`],
    );
  });

  it('reports every missing, empty or invalid variable without its value', () => {
    const config = parseConfig({
      clusters: [{ name: 'lab', endpoints: [{ url: 'https://a', tokenEnv: 'BAD_TOKEN' }] }],
      apiKeys: [{ keyEnv: 'SHORT_KEY' }, { keyEnv: 'EMPTY_KEY' }],
    });
    const problems = problemsOf(() =>
      resolveConfig(config, { BAD_TOKEN: 'hunter2', SHORT_KEY: 'hunter2', EMPTY_KEY: '' }),
    );
    assert.deepEqual(problems, [
      configFileMessages.variableNotToken({ path: 'clusters[0].endpoints[0].tokenEnv', name: 'BAD_TOKEN' }),
      configFileMessages.variableTooShort({ path: 'apiKeys[0].keyEnv', name: 'SHORT_KEY' }),
      configFileMessages.variableEmpty({ path: 'apiKeys[1].keyEnv', name: 'EMPTY_KEY' }),
    ]);
    assert.deepEqual(
      problemsOf(() => resolveConfig(parseConfigText(yaml), {})),
      [
        configFileMessages.variableNotSet({ path: 'clusters[0].endpoints[0].tokenEnv', name: 'LAB_TOKEN' }),
        configFileMessages.variableNotSet({
          path: 'clusters[0].endpoints[1].passwordEnv',
          name: 'LAB_PASSWORD',
        }),
        configFileMessages.variableNotSet({ path: 'apiKeys[0].keyEnv', name: 'CONSOLE_KEY' }),
      ],
    );
  });

  const invalidCases: [string, unknown, RegExp][] = [
    [
      'an unknown key of an endpoint',
      withEndpoint({ url: 'https://b', token, verifyTsl: true }),
      messagePattern(configFileMessages.unknownKey, { path: 'clusters[0].endpoints[1].verifyTsl' }),
    ],
    [
      'an unknown top-level key',
      { clusters: [], cluster: [] },
      messagePattern(configFileMessages.unknownKey, { path: 'cluster' }),
    ],
    ['missing clusters', {}, messagePattern(configFileMessages.missingClusters)],
    ['an empty file', null, messagePattern(configFileMessages.missingClusters)],
    ['a list instead of a map', [], /^configuration: /],
    [
      'a cluster without endpoints',
      { clusters: [{ name: 'a', endpoints: [] }] },
      /^clusters\[0\]\.endpoints: /,
    ],
    [
      'a name with a slash',
      { clusters: [{ name: 'a/b', endpoints: [] }] },
      schemaProblem('clusters[0].name', configSchemaMessages.invalidClusterName()),
    ],
    [
      'two secrets',
      withEndpoint({ url: 'https://b', token, tokenEnv: 'X' }),
      schemaProblem('clusters[0].endpoints[1]', configSchemaMessages.oneCredential()),
    ],
    [
      'a user without password',
      withEndpoint({ url: 'https://b', username: 'a@pam' }),
      schemaProblem('clusters[0].endpoints[1]', configSchemaMessages.onePassword()),
    ],
    ['an unsupported URL scheme', withEndpoint({ url: 'ftp://b', token }), /endpoints\[1\]\.url: /],
    [
      'port 0',
      withEndpoint({ url: 'https://b:0', token }),
      schemaProblem('clusters[0].endpoints[1].url', configSchemaMessages.portZero()),
    ],
    [
      'a pinned certificate without TLS',
      withEndpoint({ url: 'http://b', token, fingerprint: 'AB'.repeat(32) }),
      schemaProblem('clusters[0].endpoints[1].fingerprint', configSchemaMessages.pinRequiresHttps()),
    ],
    ...['https://u:pw@b', 'https://u@b:8006/', 'https://b/path', 'https://b?x=1', 'https://b/#x'].map(
      (url): [string, unknown, RegExp] => [
        `a URL with extra parts (${url.slice(8)})`,
        withEndpoint({ url, token }),
        schemaProblem('clusters[0].endpoints[1].url', configSchemaMessages.urlNotOrigin()),
      ],
    ),
    ['a short key', { clusters: [], apiKeys: [{ key: 'short' }] }, /^apiKeys\[0\]\.key: /],
    ['a poll interval that is too short', { clusters: [], pollIntervalMs: 1 }, /^pollIntervalMs: /],
    [
      'a name used twice',
      {
        clusters: [
          { name: 'a', endpoints: [{ url: 'https://b', token }] },
          { name: 'a', endpoints: [{ url: 'https://c', token }] },
        ],
      },
      schemaProblem('clusters[1].name', configSchemaMessages.duplicateCluster({ index: 0 })),
    ],
  ];
  for (const [what, value, pattern] of invalidCases) {
    it(`rejects ${what} with its path`, () => {
      const problems = problemsOf(() => parseConfig(value));
      assert.ok(
        problems.some((line) => pattern.test(line)),
        problems.join(' | '),
      );
    });
  }

  it('never echoes the values of a rejected configuration', () => {
    const secret = 'hunter2-secret';
    for (const value of [
      withEndpoint({ url: secret, token: secret, fingerprint: secret, verifyTls: secret }),
      { clusters: [], apiKeys: [{ key: secret }], pollIntervalMs: secret },
    ]) {
      assert.ok(
        !problemsOf(() => parseConfig(value))
          .join('\n')
          .includes(secret),
      );
    }
  });

  it('reports the position of a syntax error without quoting the text', () => {
    for (const text of [
      'clusters: [\n  token: "hunter2',
      'a: hunter2\na: hunter2',
      '{"token": "hunter2" "x"}',
      '"hunter2" x',
      'token: *hunter2',
      'token: !hunter2 x',
      'token: @hunter2',
      'token: |hunter2',
    ]) {
      const problems = problemsOf(() => parseConfigText(text));
      assert.match(
        problems[0] ?? '',
        messagePattern(configFileMessages.atPosition, { line: /\d+/, column: /\d+/ }),
      );
      assert.ok(!problems.join('\n').includes('hunter2'));
    }
  });

  it('rejects exponentially expanding aliases', () => {
    const lines = ['a: &a [x, x, x, x, x, x, x, x, x, x]'];
    for (const [name, before] of ['ba', 'cb', 'dc', 'ed', 'fe'].map((pair) => [...pair])) {
      lines.push(`${name}: &${name} [${Array.from({ length: 10 }, () => `*${before}`).join(', ')}]`);
    }
    assert.deepEqual(
      problemsOf(() => parseConfigText(lines.join('\n'))),
      [
        configFileMessages.atPosition({
          line: 1,
          column: 1,
          problem: sourceMessages.tooManyAliases({ max: 10_000 }),
        }),
      ],
    );
  });
});
