import assert from 'node:assert/strict';
import { documentGuestSchema } from '../../../src/contract/intent/intentDocument.ts';
import type { PlanReply } from '../../../src/contract/intent/plan.ts';
import type { IntentRun } from '../../../src/contract/intent/run.ts';
import { plugError } from '../../../src/simulator/world/startError.ts';
import { createSeededRandom, type KnownCluster, RandomGuests } from '../../support/randomGuests.ts';
import { enableWrites, type IntentService, startIntentService } from '../intentHarness.ts';

/** Number of documents. For more: `PROXBOX_RANDOM_PLANS=500 npm test -- service test/service/documents/randomPlans.slow.test.ts`. */
const documents = Number(process.env.PROXBOX_RANDOM_PLANS ?? 25);
/** The first seed. To try others: `PROXBOX_RANDOM_SEED=501`. */
const firstSeed = Number(process.env.PROXBOX_RANDOM_SEED ?? 1);
const guestsEach = 4;

/** Privileges that planning requires. */
const auditPrivileges = [
  'Sys.Audit',
  'Sys.Modify',
  'VM.Audit',
  'Datastore.Audit',
  'Datastore.AllocateTemplate',
  'SDN.Audit',
];
/** Privileges that changes require. */
const changePrivileges = [
  ...['VM.Allocate', 'VM.Clone', 'VM.Config.CPU', 'VM.Config.Memory', 'VM.Config.Network', 'VM.Config.Disk'],
  ...['VM.Config.CDROM', 'VM.Config.Cloudinit', 'VM.Config.HWType', 'VM.Config.Options', 'SDN.Use'],
  'Datastore.AllocateSpace',
];

describe('a change that a plan permits', () => definePlanTests(false));
describe('a change that a plan permits on a cluster with a past', () => definePlanTests(true));

function definePlanTests(hasPast: boolean): void {
  let service: IntentService;
  before(async () => {
    service = await startIntentService({ hasPast });
    await enableWrites(service);
  });
  after(() => service.stop());

  const knownState = (): KnownCluster => {
    const [cluster] = service.simulator.world.clusters.values();
    assert.ok(cluster);
    const { guests, volumes } = cluster.world;
    return {
      nodes: ['pve1', 'pve2', 'pve3'],
      storages: [
        'nas',
        'nas',
        'nas',
        'local-lvm',
        'local',
        'local-zfs',
        'ceph',
        ...(hasPast ? ['san', 'san-lvm', 'thick'] : []),
      ],
      vnets: [...cluster.world.vnets.keys()],
      volumes: [...volumes.all].map(({ volid }) => volid),
      guests: [...guests.values()].map(({ vmid, type, template, config }) => ({
        vmid,
        kind: type,
        isTemplate: template,
        disks: [...config.keys()].filter((key) => /^(?:(?:scsi|virtio|sata|mp)\d+|rootfs)$/.test(key)),
      })),
    };
  };

  it('is tested with every document field', () => {
    const random = createSeededRandom(1);
    const created = new RandomGuests(random, knownState());
    const tried = new Set(Array.from({ length: 20_000 }, () => Object.keys(created.next(1_000))).flat());
    const fields = documentGuestSchema.options.flatMap(({ shape }) => Object.keys(shape));
    assert.deepEqual(
      [...new Set(fields)].filter((field) => !tried.has(field)),
      [],
    );
  });

  /** Plans and applies the documents from a seed, and returns the changes that were permitted but then rejected. */
  const tryDocuments = async (
    first: number,
    prepare: (random: () => number) => Promise<void> = () => Promise.resolve(),
  ): Promise<{ readonly permitted: number; readonly refused: readonly string[] }> => {
    let permitted = 0;
    const refused: string[] = [];
    for (let seed = first; seed < first + documents; seed += 1) {
      await prepare(createSeededRandom(-seed));
      const created = new RandomGuests(createSeededRandom(seed), knownState());
      const diffs = Array.from({ length: guestsEach }, (_, index) => {
        const { op, kind, reason, ...payload } = created.next(1_000 + seed * 10 + index);
        return {
          op,
          kind,
          payload,
          ...('password_secret' in payload && { secret_value: 'a-password' }),
          ...(reason === undefined ? {} : { reason }),
        };
      });
      const response = await service.request('mira', 'POST', '/intent/plan', { cluster: 'lab', diffs });
      if (response.status === 400 || response.status === 422) continue;
      const plan = response.body as unknown as PlanReply;
      const open = diffs.filter((_, index) => {
        const verdict = plan.verdicts[index];
        return verdict !== undefined && verdict.verdict !== 'blocked' && !verdict.no_change;
      });
      if (open.length === 0) continue;
      permitted += open.length;
      const run = (
        await service.request('mira', 'POST', '/intent/apply?cluster=lab', {
          run_uuid: `r-${seed}`,
          diffs: open,
        })
      ).body as unknown as IntentRun;
      for (const [index, item] of run.results.entries())
        if (!['succeeded', 'skipped', 'delete-pending-approval'].includes(item.status))
          refused.push(`seed ${seed}: ${item.outcome} ${item.message}\n${JSON.stringify(open[index])}`);
    }
    // Proxmox stores such a device, and refuses it only at the next start.
    const { world } = service.simulator.world.cluster('lab');
    for (const guest of world.guests.values())
      for (const [key, value] of guest.config) {
        const error = plugError(world, world.store.guestNodes.get(guest.vmid) ?? '', key, value);
        if (error !== null) refused.push(`guest ${guest.vmid}: ${error}`);
      }
    return { permitted, refused };
  };

  it(`is not rejected by Proxmox, in ${documents} random documents`, async function () {
    this.timeout(60_000 + documents * 2_000);
    const { permitted, refused } = await tryDocuments(firstSeed);
    assert.deepEqual(refused, [], `${refused.length} of ${permitted} changes that were permitted`);
    assert.ok(permitted > documents / 2, `only ${permitted} changes were permitted`);
  });

  it('is not rejected when the token lacks some privileges', async function () {
    this.timeout(60_000 + documents * 2_000);
    const [id = '', secret = ''] = (service.simulator.clusters[0]?.token ?? '').split('=');
    const { permitted, refused } = await tryDocuments(firstSeed + documents, async (random) => {
      const privileges = changePrivileges.filter(() => random() < 0.85);
      const permissions = [{ path: '/', privileges: [...privileges, ...auditPrivileges] }];
      await service.admin('/tokens', { action: 'set', id, secret, permissions });
    });
    assert.deepEqual(refused, [], `${refused.length} of ${permitted} changes that were permitted`);
    assert.ok(permitted > 0);
  });
}
