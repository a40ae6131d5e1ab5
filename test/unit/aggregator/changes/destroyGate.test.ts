import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { sendRemoval } from '../../../../src/aggregator/changes/operations/sendRemoval.ts';
import { sendVerb } from '../../../../src/aggregator/changes/operations/sendVerb.ts';
import { EndpointSet } from '../../../../src/aggregator/collect/endpointSet.ts';
import type { GuestVerbDeclaration } from '../../../../src/contract/operate/guest/guestVerb.ts';
import { guestVerbs } from '../../../../src/contract/operate/guest/guestVerbs.ts';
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

/** Files whose code, without comments, matches. */
function filesWith(pattern: RegExp, among = (file: string): boolean => file !== ''): string[] {
  return files
    .filter(({ file, text }) => among(file) && pattern.test(text.replace(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '')))
    .map(({ file }) => file)
    .sort();
}

/** Whether a destroy could be sent from here: it needs the symbol that names the method. */
const canSend = /\bsendDestroy\b/;
/** Ways to a symbol without naming it. */
const findsSymbols = /\b(getOwnPropertySymbols|getOwnPropertyDescriptors|ownKeys)\b/;
const passesOn = ['aggregator/createReaders.ts', 'aggregator/collect/endpointSet.ts', 'pve/pveClient.ts'];

describe('the way to destroy', () => {
  it('is taken by exactly two modules, and by one that removes snapshots and ends tasks', () => {
    assert.deepEqual(
      filesWith(canSend).filter((file) => !passesOn.includes(file)),
      [
        'aggregator/changes/irreversible/destroyLxc.ts',
        'aggregator/changes/irreversible/destroyQemu.ts',
        'aggregator/changes/operations/sendRemoval.ts',
      ],
    );
  });

  it('is not among what verbs on guests may send', () => {
    const calls = Object.values(guestVerbs).map(({ call }: GuestVerbDeclaration) => {
      const { path, parameters = [], isRemoval } = call;
      const paths = typeof path === 'string' ? path : Object.values(path).join(' ');
      return [isRemoval === true ? 'removes' : '', paths, ...parameters].join(' ').trim();
    });
    // Whoever adds a verb looks here whether what it sends may destroy, overwrite or turn back a guest.
    assert.deepEqual(calls.sort(), [
      'removes {guest}/snapshot/{name}',
      '{guest}/clone newid name hostname full',
      '{guest}/config revert',
      '{guest}/migrate target online restart with-local-disks',
      // Deletes the original of what it has copied.
      '{guest}/move_disk {guest}/move_volume disk volume storage delete',
      '{guest}/snapshot snapname description vmstate',
      ...['reboot', 'reset', 'resume', 'shutdown timeout', 'start'].map((verb) => `{guest}/status/${verb}`),
      '{guest}/status/stop overrule-shutdown',
      '{guest}/status/suspend',
      '{node}/vzdump vmid storage mode remove protected',
    ]);
    const cluster = new FakeCluster();
    for (const [path, params] of [
      ['/nodes/pve1/qemu/105/config', { revert: 'cores', memory: 1 }],
      ['/nodes/pve1/qemu/105/status/stop', { skiplock: 1 }],
      ['/nodes/pve1/qemu/105/snapshot/a/rollback', {}],
      ['/nodes/pve1/qemu/105/clone/../config', {}],
    ] as const)
      assert.throws(() => sendVerb(cluster, { path, params }), /refused before Proxmox got it/, path);
  });

  it('does not let verbs remove a guest', () => {
    const cluster = new FakeCluster();
    for (const path of [
      '/nodes/pve1/qemu/105',
      '/nodes/pve1/lxc/201?purge=1',
      '/nodes/pve1/qemu/105/snapshot/a/../..',
      '/cluster/ha/resources/vm:105/../../..',
      '/cluster/ha/rules/a/b',
      '/nodes/pve1/storage/local/content/x',
    ])
      assert.throws(() => sendRemoval(cluster, path), /refused before Proxmox got it/, path);
    assert.deepEqual(cluster.destroys, []);
  });

  it('has no other entrance: what passes a destroy on has it under its symbol alone', () => {
    const endpoints = new EndpointSet(
      [
        {
          endpointId: 1,
          url: 'https://pve1:8006',
          tls: 'verified',
          locksOut: false,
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
    assert.deepEqual(filesWith(findsSymbols), []);
  });

  it('has no side road: only the client and what chooses its endpoint pass a destroy on', () => {
    for (const file of passesOn) assert.ok(filesWith(canSend).includes(file), file);
    // Whoever could destroy otherwise has to name the type or the method of Proxmox's HTTP interface.
    assert.deepEqual(filesWith(/\bPve(Destroyer|Endpoint)\b/), [
      'aggregator/changes/intentCluster.ts',
      'aggregator/changes/irreversible/destroyLxc.ts',
      'aggregator/changes/irreversible/destroyQemu.ts',
      'aggregator/collect/endpointSet.ts',
      'aggregator/createReaders.ts',
      'pve/pveClient.ts',
    ]);
    const talksToProxmox = (file: string): boolean =>
      /^(pve|aggregator\/(collect|changes|model|createReaders))\b/.test(file);
    assert.deepEqual(filesWith(/['"`]DELETE['"`]/, talksToProxmox), ['pve/pveClient.ts']);
  });

  it('finds a third destroyer, however it is written', () => {
    for (const text of [
      `readers[0]?.endpoints[sendDestroy]('/nodes/pve1/qemu/100')`,
      `const { [sendDestroy]: away } = clusters[0].destroyer; away('/x')`,
      `import { sendDestroy as other } from '../pve/pveClient.ts'`,
    ])
      assert.match(text, canSend);
    for (const text of ['Object.getOwnPropertySymbols(endpoints)', 'Reflect.ownKeys(endpoints)'])
      assert.match(text, findsSymbols);
  });

  it('is entered from the executor of approved requests alone, by way of the action that needs approval', () => {
    assert.deepEqual(filesWith(/\bdestroy(Qemu|Lxc)\b|\bsendRollback\b/), [
      'aggregator/changes/approvals/actions/destroyGuest.ts',
      'aggregator/changes/approvals/actions/rollBackGuest.ts',
      'aggregator/changes/irreversible/destroyLxc.ts',
      'aggregator/changes/irreversible/destroyQemu.ts',
      'aggregator/changes/irreversible/sendRollback.ts',
    ]);
    assert.deepEqual(filesWith(/(?<!readonly )\bdestroyer\b(?!:)/), [
      'aggregator/changes/approvals/actions/destroyGuest.ts',
      'aggregator/changes/irreversible/destroyLxc.ts',
      'aggregator/changes/irreversible/destroyQemu.ts',
      'aggregator/changes/operations/sendRemoval.ts',
    ]);
    assert.deepEqual(
      filesWith(/\b(destroyGuest|rollBackGuest)\b/, (file) => !file.startsWith('simulator/')),
      [
        'aggregator/changes/approvals/actions/destroyGuest.ts',
        'aggregator/changes/approvals/actions/guardedActions.ts',
        'aggregator/changes/approvals/actions/rollBackGuest.ts',
      ],
    );
    assert.deepEqual(
      filesWith(/\.\s*send\s*\(/, (file) => file.startsWith('aggregator/changes/')),
      ['aggregator/changes/approvals/deletionExecutor.ts'],
    );
  });

  it('is not to be had over a change: one module sends those with the parameters that it lists, one does so for verbs, and one turns guests back', () => {
    assert.deepEqual(
      filesWith(/(?<!\braw)\.\s*write\s*\(|['"`]write['"`]/, (file) =>
        /^aggregator\/(?!cli\.ts|serve\/stream\/)/.test(file),
      ),
      [
        'aggregator/changes/guest/sendChange.ts',
        'aggregator/changes/irreversible/sendRollback.ts',
        'aggregator/changes/operations/sendVerb.ts',
        'aggregator/collect/endpointSet.ts',
        'aggregator/createReaders.ts',
      ],
    );
  });

  it('is not to be had over Proxmox parameters that overwrite or remove a guest', () => {
    // Restoring with force replaces the guest of that number; forced stops pull a running one down.
    assert.deepEqual(
      filesWith(/\b(force|archive|skiplock|overruleShutdown)\b\s*[:=]/, (file) =>
        file.startsWith('aggregator/changes/'),
      ),
      [],
    );
  });
});
