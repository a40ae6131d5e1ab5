import * as z from 'zod';
import type { SshTarget } from '../../operations/sshCommand.ts';
import { formatDestination, parseDestination, type SshDestination } from '../../ssh/sshDestination.ts';
import type { FlowContext } from '../flowContext.ts';

/** Remembers the SSH destination of each guest and node. */

export interface ChosenDestination {
  readonly destination: SshDestination;
  /** Whether the host was a reported address, which DHCP may give to another machine. */
  readonly wasReported: boolean;
}

type Context = Pick<FlowContext, 'host' | 'model'>;

const savedSchema = z.object({
  text: z.string(),
  guestName: z.string().nullable(),
  wasReported: z.boolean(),
});

/** Returns `null` if none was chosen, or if the VMID now belongs to a guest with another name. */
export function loadDestination({ host, model }: Context, id: string): ChosenDestination | null {
  const saved = savedSchema.safeParse(host.settings.sshDestination(id)).data;
  // Proxmox omits the names of the guests on an offline node.
  if (saved === undefined || (model.guest(id)?.name ?? saved.guestName) !== saved.guestName) return null;
  const destination = parseDestination(saved.text);
  return destination && { destination, wasReported: saved.wasReported };
}

/** Replaces the destination of a guest or node. */
export function saveDestination(
  { host, model }: Context,
  id: string,
  { destination, wasReported }: ChosenDestination,
): Promise<void> {
  const guestName = model.guest(id)?.name ?? null;
  return host.settings.setSshDestination(id, {
    text: formatDestination(destination),
    guestName,
    wasReported,
  });
}

/** Returns where to send a command for a node. */
export function nodeTarget(context: Context, id: string, name: string): SshTarget {
  const ip = context.model.node(id)?.ip ?? null;
  const saved = loadDestination(context, id);
  const isOutdated = saved?.wasReported === true && ip !== null && ip !== saved.destination.host;
  return { name, ip, chosen: isOutdated ? undefined : saved?.destination };
}
