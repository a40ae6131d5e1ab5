import * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientRows, lenientText, openEnum } from '../../schemas/lenient.ts';

/** The things that a guest's configuration names, and that its node lacks. */

const causes = [
  'storageMissing',
  'storageDisabled',
  'storageContent',
  'disk',
  'image',
  'script',
  'bridge',
  'mapping',
  'vcpus',
  'storageInactive',
] as const;

/** One missing thing, with the guests that cannot start without it. */
export const startObstacleSchema = lazyObject(() => ({
  cause: openEnum(causes).describe(
    'What is missing. `storageContent`: the storage does not allow the type of a volume. `script`: a hookscript or a cloud-init snippet. `vcpus`: the VM has more vCPUs than its node. `storageInactive`: the storage of an image or script is offline.',
  ),
  name: z.string().describe('The storage, volume ID, bridge, resource mapping or number of vCPUs.'),
  node: lenientText.describe('The node that lacks it, or `null` if every node does.'),
  detail: z
    .string()
    .optional()
    .catch(undefined)
    .describe(
      "The content type that is not allowed, Proxmox's error for a mapping, or the node's number of CPUs.",
    ),
  guests: lenientRows(
    z.object({ vmid: z.number(), key: z.string().describe('The setting that names it, such as `ide2`.') }),
  ).describe('The guests that need it.'),
}));
export type StartObstacle = z.infer<typeof startObstacleSchema>;

/** An obstacle of one guest. */
export type GuestObstacle = Omit<StartObstacle, 'guests'> & { readonly key: string };

/** Returns the obstacles of each guest, by VMID. */
export function obstaclesByGuest(obstacles: readonly StartObstacle[] = []): Map<number, GuestObstacle[]> {
  const byVmid = new Map<number, GuestObstacle[]>();
  for (const { guests, ...obstacle } of obstacles)
    for (const { vmid, key } of guests) byVmid.set(vmid, [...(byVmid.get(vmid) ?? []), { ...obstacle, key }]);
  return byVmid;
}

/** The inverse of {@link obstaclesByGuest}, in a stable order. */
export function groupObstacles(byVmid: ReadonlyMap<number, readonly GuestObstacle[]>): StartObstacle[] {
  const groups = new Map<string, StartObstacle>();
  for (const [vmid, obstacles] of [...byVmid].sort(([a], [b]) => a - b))
    for (const { key, ...obstacle } of obstacles) {
      const group = groups.get(obstacleId(obstacle)) ?? { ...obstacle, guests: [] };
      groups.set(obstacleId(obstacle), group);
      group.guests.push({ vmid, key });
    }
  return [...groups.values()];
}

/** Identifies the missing thing, whichever guest needs it. */
export function obstacleId({ cause, name, node }: Omit<StartObstacle, 'guests'>): string {
  return `${cause} ${node ?? ''} ${name}`;
}
