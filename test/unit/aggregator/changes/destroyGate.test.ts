import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { sendDelete } from '../../../../src/aggregator/changes/workflows/operations/sendDelete.ts';
import { sendOperationCall } from '../../../../src/aggregator/changes/workflows/operations/sendOperationCall.ts';
import { EndpointSet } from '../../../../src/aggregator/collect/endpoints/endpointSet.ts';
import type { GuestOperationDeclaration } from '../../../../src/contract/operate/guest/guestOperationDeclaration.ts';
import { guestOperations } from '../../../../src/contract/operate/guest/guestOperations.ts';
import { PveClient, type PveEndpoint, sendDestroy } from '../../../../src/pve/pveClient.ts';
import { FakeClock } from '../../../support/fakeClock.ts';
import { FakeCluster } from './fakeCluster.ts';

const root = path.resolve(import.meta.dirname, '../../../../src');
const files = readdirSync(root, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.ts'))
  .map((file) => ({
    file: file.replaceAll(path.sep, '/'),
    text: readFileSync(path.join(root, file), 'utf8'),
  }));

/** Returns the source files whose code, without comments, matches the pattern. */
function filesWith(pattern: RegExp, among = (file: string): boolean => file !== ''): string[] {
  return files
    .filter(({ file, text }) => among(file) && pattern.test(text.replace(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '')))
    .map(({ file }) => file)
    .sort();
}

/** Matches code that could send a destroy, which requires the symbol that names the method. */
const destroySymbol = /\bsendDestroy\b/;
/** Matches ways to obtain a symbol without naming it. */
const symbolReflection = /\b(getOwnPropertySymbols|getOwnPropertyDescriptors|ownKeys)\b/;
const forwardingFiles = [
  'aggregator/collect/endpoints/endpointSet.ts',
  'aggregator/config/createReaders.ts',
  'pve/pveClient.ts',
];

describe('the ability to destroy a guest', () => {
  it('is limited to two modules, plus two for volumes and replicas, and one that deletes snapshots and stops tasks', () => {
    assert.deepEqual(
      filesWith(destroySymbol).filter((file) => !forwardingFiles.includes(file)),
      [
        'aggregator/changes/execution/irreversible/deleteVolume.ts',
        'aggregator/changes/execution/irreversible/destroyLxc.ts',
        'aggregator/changes/execution/irreversible/destroyQemu.ts',
        'aggregator/changes/execution/irreversible/removeReplicationJob.ts',
        'aggregator/changes/workflows/operations/sendDelete.ts',
      ],
    );
  });

  it('is not among the calls that guest operations may send', () => {
    const calls = Object.values(guestOperations).map(({ call }: GuestOperationDeclaration) => {
      const { path, parameters = [], isDelete } = call;
      const paths = typeof path === 'string' ? path : Object.values(path).join(' ');
      return [isDelete === true ? 'removes' : '', paths, ...parameters].join(' ').trim();
    });
    // When you add an operation, check here that its call cannot destroy, overwrite or roll back a guest.
    assert.deepEqual(calls.sort(), [
      // `remove` applies the retention, which needs a request if the guests have backups.
      '/cluster/backup id vmid all exclude pool storage schedule mode compress prune-backups remove notes-template',
      // `vmid` and `exclude` only take guests out of the job.
      '/cluster/backup/{job} enabled vmid exclude',
      // `delete` removes the last exclusion of the job.
      '/cluster/backup/{job} vmid exclude delete',
      '/cluster/replication id type target schedule rate comment skip-freeze-fs',
      '/cluster/replication/{job} disable digest',
      '/cluster/replication/{job} disable digest',
      '/cluster/replication/{job} schedule digest',
      // `delete` removes the guest from the pool.
      '/pools poolid vms allow-move delete',
      // Repairing and removing a job are refused if its replica may be the only or the newest copy.
      'removes /cluster/replication/{job}',
      'removes /cluster/replication/{job}',
      'removes {guest}/snapshot/{name}',
      '{guest}/clone newid name hostname full pool storage',
      '{guest}/config revert',
      '{guest}/migrate target online restart with-local-disks with-conntrack-state targetstorage target-storage',
      // Deletes the source disk after copying it.
      '{guest}/move_disk {guest}/move_volume disk volume storage delete',
      '{guest}/resize disk size',
      '{guest}/snapshot snapname description vmstate',
      ...['reboot', 'reset', 'resume', 'shutdown timeout', 'start'].map(
        (operation) => `{guest}/status/${operation}`,
      ),
      '{guest}/status/stop overrule-shutdown',
      '{guest}/status/suspend',
      '{node}/replication/{job}/schedule_now',
      '{node}/storage/{storage}/content/{volume} protected',
      '{node}/vzdump vmid storage mode remove protected compress prune-backups notes-template',
    ]);
    const cluster = new FakeCluster();
    for (const [path, params] of [
      ['/nodes/pve1/qemu/105/config', { revert: 'cores', memory: 1 }],
      ['/nodes/pve1/qemu/105/config', { delete: 'net0,unused0' }],
      ['/nodes/pve1/qemu/105/status/stop', { skiplock: 1 }],
      ['/nodes/pve1/qemu/105/snapshot/a/rollback', {}],
      ['/nodes/pve1/qemu/105/clone/../config', {}],
      ['/nodes/pve1/qemu', { vmid: 105, archive: 'nas:backup/a', force: 1 }],
      ['/nodes/pve1/lxc', { vmid: 105, ostemplate: 'nas:backup/a', restore: 1, force: 1 }],
    ] as const)
      assert.throws(() => sendOperationCall(cluster, { path, params }), /not on the allowlist/, path);
  });

  it('is not available through the DELETE requests of operations', () => {
    const cluster = new FakeCluster();
    for (const path of [
      '/nodes/pve1/qemu/105',
      '/nodes/pve1/lxc/201?purge=1',
      '/nodes/pve1/qemu/105/snapshot/a/../..',
      '/cluster/ha/resources/vm:105/../../..',
      '/cluster/ha/rules/a/b',
      '/nodes/pve1/storage/local/content/x',
    ])
      assert.throws(() => sendDelete(cluster, path), /not on the allowlist/, path);
    assert.deepEqual(cluster.destroys, []);
  });

  it('is exposed only under its symbol', () => {
    const endpoints = new EndpointSet(
      [
        {
          endpointId: 1,
          url: 'https://pve1:8006',
          tls: 'verified',
          canLockAccount: false,
          reader: {} as PveEndpoint,
        },
      ],
      new FakeClock(),
    );
    const named: Record<string, unknown> = Object.fromEntries(
      [PveClient.prototype, EndpointSet.prototype].flatMap((prototype) =>
        Object.getOwnPropertyNames(prototype).map((name) => [name, name]),
      ),
    );
    assert.deepEqual(
      Object.keys(named).filter((name) => /destroy|delete|remove/i.test(name)),
      [],
    );
    assert.equal(typeof endpoints[sendDestroy], 'function');
    assert.deepEqual(filesWith(symbolReflection), []);
  });

  it('is passed on only by the client and its endpoint selection', () => {
    for (const file of forwardingFiles) assert.ok(filesWith(destroySymbol).includes(file), file);
    // Any other route to a destroy would have to name this type or the HTTP method.
    assert.deepEqual(filesWith(/\bPve(DeleteClient|Endpoint)\b/), [
      'aggregator/changes/execution/irreversible/destroyLxc.ts',
      'aggregator/changes/execution/irreversible/destroyQemu.ts',
      'aggregator/changes/facts/clusterAccess.ts',
      'aggregator/collect/endpoints/endpointSet.ts',
      'aggregator/config/createReaders.ts',
      'pve/pveClient.ts',
    ]);
    const callsProxmox = (file: string): boolean =>
      /^(pve|aggregator\/(collect|changes|model|createReaders))\b/.test(file);
    assert.deepEqual(filesWith(/['"`]DELETE['"`]/, callsProxmox), ['pve/pveClient.ts']);
  });

  it('is detected in another module, however it is imported', () => {
    for (const text of [
      `readers[0]?.endpoints[sendDestroy]('/nodes/pve1/qemu/100')`,
      `const { [sendDestroy]: away } = clusters[0].deleteClient; away('/x')`,
      `import { sendDestroy as other } from '../pve/pveClient.ts'`,
    ])
      assert.match(text, destroySymbol);
    for (const text of ['Object.getOwnPropertySymbols(endpoints)', 'Reflect.ownKeys(endpoints)'])
      assert.match(text, symbolReflection);
  });

  it('is reached only from the executor of approved requests', () => {
    assert.deepEqual(
      filesWith(
        /\bdestroy(Qemu|Lxc)\b|\bsend(Rollback|Overwrite|JobChange)\b|\bdelete(Volume|DetachedDisk)\(|\bremoveReplicationJob\(/,
      ),
      [
        'aggregator/changes/execution/irreversible/deleteVolume.ts',
        'aggregator/changes/execution/irreversible/destroyLxc.ts',
        'aggregator/changes/execution/irreversible/destroyQemu.ts',
        'aggregator/changes/execution/irreversible/removeReplicationJob.ts',
        'aggregator/changes/execution/irreversible/sendJobChange.ts',
        'aggregator/changes/execution/irreversible/sendOverwrite.ts',
        'aggregator/changes/execution/irreversible/sendRollback.ts',
        'aggregator/changes/workflows/approvals/actions/destroyGuest.ts',
        'aggregator/changes/workflows/approvals/actions/namedReplicas.ts',
        'aggregator/changes/workflows/approvals/actions/overwriteGuest.ts',
        'aggregator/changes/workflows/approvals/actions/removeReplica.ts',
        'aggregator/changes/workflows/approvals/actions/rollBackGuest.ts',
        'aggregator/changes/workflows/approvals/jobExecution.ts',
        'aggregator/changes/workflows/approvals/volumeExecution.ts',
      ],
    );
    assert.deepEqual(filesWith(/(?<!readonly )\bdeleteClient\b(?!:)/), [
      'aggregator/changes/execution/irreversible/deleteVolume.ts',
      'aggregator/changes/execution/irreversible/destroyLxc.ts',
      'aggregator/changes/execution/irreversible/destroyQemu.ts',
      'aggregator/changes/execution/irreversible/removeReplicationJob.ts',
      'aggregator/changes/workflows/approvals/actions/destroyGuest.ts',
      'aggregator/changes/workflows/approvals/volumeExecution.ts',
      'aggregator/changes/workflows/operations/sendDelete.ts',
    ]);
    assert.deepEqual(
      filesWith(/\b(destroyGuest|rollBackGuest|overwriteGuest)\b/, (file) => !file.startsWith('simulator/')),
      [
        'aggregator/changes/workflows/approvals/actions/destroyGuest.ts',
        'aggregator/changes/workflows/approvals/actions/guardedActions.ts',
        'aggregator/changes/workflows/approvals/actions/overwriteGuest.ts',
        'aggregator/changes/workflows/approvals/actions/rollBackGuest.ts',
      ],
    );
    assert.deepEqual(filesWith(/(?<!function )\b(guest|volume|job)Execution\(/), [
      'aggregator/changes/workflows/approvals/requestExecutor.ts',
    ]);
    assert.deepEqual(
      filesWith(/\.\s*send\s*\(/, (file) => file.startsWith('aggregator/changes/')),
      // The relay sends the frames of a WebSocket.
      [
        'aggregator/changes/workflows/approvals/guestExecution.ts',
        'aggregator/changes/workflows/consoleProxy/consoleRelay.ts',
      ],
    );
  });

  it('is not available through writes, which only a few modules send', () => {
    assert.deepEqual(
      filesWith(/(?<!\b(?:raw|process\.stdout|process\.stderr))\.\s*write\s*\(|['"`]write['"`]/, (file) =>
        /^aggregator\/(?!cli\.ts|serve\/stream\/)/.test(file),
      ),
      [
        'aggregator/changes/execution/guestCalls/sendChange.ts',
        'aggregator/changes/execution/irreversible/deleteVolume.ts',
        'aggregator/changes/execution/irreversible/removeReplicationJob.ts',
        'aggregator/changes/execution/irreversible/sendJobChange.ts',
        'aggregator/changes/execution/irreversible/sendOverwrite.ts',
        'aggregator/changes/execution/irreversible/sendRollback.ts',
        'aggregator/changes/workflows/operations/sendOperationCall.ts',
        // It writes only the bytes of a file, into an open upload.
        'aggregator/changes/workflows/uploads/uploadSession.ts',
        'aggregator/collect/endpoints/endpointSet.ts',
        'aggregator/config/createReaders.ts',
      ],
    );
  });

  it('is not available through Proxmox parameters that overwrite or remove a guest', () => {
    // A forced restore replaces the guest with that VMID, and a forced stop kills a running one.
    const setting = (names: string): string[] =>
      filesWith(new RegExp(`\\b(${names})\\b\\s*[:=]`), (file) => file.startsWith('aggregator/changes/'));
    assert.deepEqual(setting('skiplock|overruleShutdown'), []);
    assert.deepEqual(setting('force'), ['aggregator/changes/execution/irreversible/sendOverwrite.ts']);
    assert.deepEqual(setting('archive'), ['aggregator/changes/execution/guestCalls/restoreCall.ts']);
  });
});
