import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { allowedFields } from '../../../../src/aggregator/recording/redaction/allowedFields.ts';
import { redactRecording } from '../../../../src/aggregator/recording/redaction/redactRecording.ts';
import { pveApi } from '../../../../src/pve/api/pveApi.ts';
import { readerOf } from '../../../support/degradedResponses/degrader.ts';
import { lostByRedaction } from '../../../support/recordings/lostByRedaction.ts';
import { readRealReplies } from '../../../support/recordings/realReplies.ts';
import { recordingOf } from '../../../support/recordings/recordingOf.ts';

const redact = (replies: Parameters<typeof recordingOf>[0], secrets: string[] = []) =>
  redactRecording(recordingOf(replies), secrets);

function redactLine(line: string, secrets: string[] = []): string {
  const [reply] = redact([{ path: '/nodes/zeus/tasks/UPID/log', data: [{ t: line }] }], secrets).replies;
  return pveApi.taskLog.parse(reply?.data)?.rows[0] ?? assert.fail('no line');
}

const unrecordedReaders = Object.entries(allowedFields).flatMap(([name, fields]) =>
  fields === null ? name : [],
);

describe('the redaction of a recording', function () {
  this.timeout(60_000);

  it('leaves no planted secret in any field, key, path or error of any route', () => {
    const secret = 'hunter2 Xq7-Zk9 пароль';
    const replies = Object.entries(pveApi).flatMap(([name, { template }]) => {
      const fields = Object.values(allowedFields[name as keyof typeof pveApi] ?? {})
        .join(' ')
        .replaceAll('#', '0')
        .split(/\s+/);
      const rowOf = (value: unknown) =>
        Object.fromEntries([...fields, 'key', 'value', secret].map((field) => [field, value]));
      const path = `${template}?volume={volume}`
        .replace('{kind}', 'qemu')
        .replace(/\{\w+\}/g, encodeURIComponent(secret));
      return [
        ...[secret, [secret], [rowOf(secret)], rowOf([[secret, secret]]), rowOf(rowOf(secret))].map(
          (data) => ({ path, data }),
        ),
        { path, error: { code: 'httpError' as const, httpStatus: 500, message: secret } },
      ];
    });
    const redacted = redact(replies);
    assert.ok(redacted.replies.length > 300);
    assert.doesNotMatch(
      JSON.stringify(redacted),
      /hunter|xq|zk|пароль|%D0|acme|zeus|alice|grafana|192\.168/i,
    );
  });

  it('leaves out notes and secrets that consist of known words', () => {
    const note = 'magic rack 4711';
    const settings = {
      description: note,
      cipassword: note,
      sshkeys: note,
      env: note,
      args: `-spice ${note}`,
      future: note,
    };
    const lines = Object.entries(settings).map(([key, value]) => `${key}: ${value}`);
    const guest = '/nodes/zeus/qemu/100';
    const { replies } = redact([
      {
        path: `${guest}/config`,
        data: { ...settings, lxc: [['lxc.environment', note]], smbios1: 'serial=4711' },
      },
      {
        path: `${guest}/pending`,
        data: Object.entries(settings).map(([key, value]) => ({ key, value, pending: value })),
      },
      { path: `${guest}/snapshot`, data: [{ description: note }] },
      {
        path: '/nodes/zeus/vzdump/extractconfig',
        data: [`#${note}`, ...lines, `lxc.environment: ${note}`].join('\n'),
      },
      { path: '/nodes/zeus/storage/local/content', data: [{ notes: note }] },
      { path: '/nodes/zeus/disks/list', data: [{ serial: 4711 }] },
      { path: '/cluster/ha/resources', data: [{ comment: note }] },
      { path: '/cluster/log', data: [{ msg: `update VM 100: -description a\n${note}` }] },
      { path: '/storage', data: [{ password: note, keyring: note }] },
      { path: '/future/route', data: note },
    ]);
    const log = [
      `vzdump 100 --notes-template 'it'"'"'s ${note}' --all 1`,
      'mount -o password=magic',
      'https://root:magic@localhost/',
      'code 471100',
      `update VM 100: -description ${note}`,
      `tunnel command '${JSON.stringify({ conf: `#"${note}"\ncores: 1` })}' failed`,
      'login with magic-rack failed',
    ].map((line) => redactLine(line, ['magic-rack']));
    assert.doesNotMatch(JSON.stringify([replies, log]), /magic|rack|4711|future/);
  });

  it('gives a name the same placeholder in lists, UPIDs, volume IDs, paths, logs and errors', () => {
    const repliesWith = (node: string, storage: string, guest: string, user: string, ip: string) => {
      const upid = `UPID:${node}:0001A2B3:00C4D5E6:6955B900:vzdump:100:${user}:`;
      const volid = `${storage}:backup/vzdump-qemu-100-2026_01_01-02_00_00.vma.zst`;
      return [
        {
          path: pveApi.taskLog.path({ node, upid }),
          data: [{ t: `${guest} on '${node}' (${ip}): /mnt/pve/${storage}.` }],
        },
        {
          path: '/cluster/resources',
          data: [{ id: `storage/${node}/${storage}`, node, storage }, { name: guest }],
        },
        { path: '/cluster/tasks', data: [{ upid, user }] },
        { path: '/access/permissions', data: { [`/storage/${storage}`]: { 'Datastore.Audit': 1 } } },
        { path: pveApi.storageContent.path({ node, storage }), data: [{ volid }] },
        {
          path: pveApi.savedConfig.path({ node, volume: volid }),
          error: { code: 'httpError' as const, httpStatus: 500, message: `${ip}:8006: no ${volid}` },
        },
      ];
    };
    const { endpoints, replies } = redact(
      repliesWith('zeus', 'backup-01', 'payroll-db', 'alice@pve!grafana', '192.168.7.12'),
    );
    assert.deepEqual(
      replies,
      recordingOf(repliesWith('node1', 'storage1', 'guest1', 'user1@pve!user2', '240.0.1.1')).replies,
    );
    assert.deepEqual(
      endpoints.map(({ host }) => host),
      ['node1.cluster1.host1', '240.0.1.1'],
    );
  });

  it('replaces a user whose name is a known word or a number', () => {
    const data = ['max@pam', '4711@ldap'].map((user) => ({
      user,
      upid: `UPID:pve:00000001:00000001:00000001:qmstop:100:${user}:`,
    }));
    assert.doesNotMatch(JSON.stringify(redact([{ path: '/cluster/tasks', data }])), /max|4711/);
  });

  it('replaces addresses in every notation', () => {
    const addresses = `91.77.88.99/24 root@91.77.88.99 v2:91.77.88.99:3300/0 ip-91.77.88.99:3260 ip-91-77-88-99 ::ffff:91.77.88.99
      1.91.77.88.99 ip91.77.88.99 [2003:77::88]:8006 2003:77:88::/64 tcp:2003:77::88:60000 ip6=2003:91:77:88:1:2:3:99 2003:77::88:
      virtio=BC:24:11:77:88:99 bc-24-11-77-88-99 bc-ad-dc-77-88-99 enxbc2411778899 77889900-1111-2222-3333-444455556666`;
    assert.deepEqual(
      addresses
        .split(/\s+/)
        .map((address) => redactLine(address))
        .filter((line) => /91|77|88|99|2003/.test(line)),
      [],
    );
  });

  it('removes short groups of digits, such as a PIN or a card number', () => {
    for (const line of [
      'INFO: PIN 4821',
      'pin=4821.',
      'PIN:4821',
      'card 4111 1111 1111 4821',
      '4111-1111-1111-4821',
      'code 48 21 11',
    ])
      assert.doesNotMatch(redactLine(line), /48|21|11/, line);
  });

  it('keeps the causes of failures readable', () => {
    for (const line of [
      "ERROR: Backup of VM 100 failed - command 'zstd' failed: exit code 1",
      '2026-01-01 02:00:03 100-0: cannot receive incremental stream: out of space',
      "bridge 'vmbr4093' does not exist",
      'cluster not ready - no quorum?',
      'PVE::Storage: local-zfs:base-100-disk-0/vm-101-disk-0,size=32G',
    ])
      assert.equal(redactLine(line), line);
  });

  it('covers every route that the collector reads in the background', () => {
    const files = globSync(`${import.meta.dirname}/../../../../src/aggregator/collect/**/*.ts`);
    const source = files.map((file) => readFileSync(file, 'utf8')).join();
    // Any program writes to the journal, so no list of known words could make it safe.
    assert.deepEqual(
      unrecordedReaders.filter((name) => new RegExp(`pveApi\\s*\\.${name}\\b`).test(source)),
      ['journal'],
    );
  });

  it('removes the names from real replies, and keeps what the parsers read', () => {
    const replies = readRealReplies().filter(
      ({ path }) => ![undefined, ...unrecordedReaders].includes(readerOf(path)),
    );
    assert.ok(replies.length > 100);
    assert.deepEqual(lostByRedaction(replies), []);
    assert.deepEqual(
      JSON.stringify(redact(replies)).match(
        /.{30}(?:(?<!\d-)pve[1-3]\b|192\.0\.2\.|BC:24:11|vmpool|front end)/gi,
      ),
      null,
    );
  });
});
