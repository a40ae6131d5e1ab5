import type * as z from 'zod';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { ConsoleDisplay, consoleRequestSchema } from '../../../../contract/operate/consoles.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { guestPath, nodePath } from '../../../../pve/api/paths.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveGuestRow } from '../../../../pve/clusterResources.ts';
import type { ConsoleOptions } from '../../../../pve/pveConsole.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { findGuest, readGuestStatus } from '../../facts/cluster/guestState.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { consoleProxyMessages } from './consoleProxyMessages.ts';

/** Finds the guest or node that a console request refers to. */

/** The guest or node that a console is opened for, resolved against the live cluster. */
export interface ConsoleTarget {
  readonly consoleRequest: ConsoleOptions;
  readonly display: ConsoleDisplay;
  readonly node: string;
  /** The target's name in the journal, such as `qemu/105` or `node/pve1`. */
  readonly target: string;
  /** Whether the target has a terminal. */
  readonly hasTerminal: boolean;
}

type Request = z.output<typeof consoleRequestSchema>;

const serialPort = /^serial[0-3]$/;

/**
 * Resolves a console request against the live cluster. Throws a rejection if the console is not available, or the
 * HTTP error if the cluster cannot be read.
 */
export async function findTarget(cluster: IntentCluster, request: Request): Promise<ConsoleTarget> {
  return request.vmid === undefined
    ? findNode(cluster, request.node ?? '')
    : findGuestTarget(cluster, { ...request, vmid: request.vmid });
}

async function findNode({ key, api }: IntentCluster, node: string): Promise<ConsoleTarget> {
  const { rows } = await pveApi.nodes.read(api);
  const found = rows.find((row) => row.node === node);
  if (found === undefined)
    throw new ChangeRejectedError(
      404,
      'node_unknown',
      consoleProxyMessages.nodeUnknown({ cluster: key, node }),
    );
  if (found.status === 'offline')
    throw new ChangeRejectedError(
      409,
      'node_offline',
      consoleProxyMessages.nodeOffline({ cluster: key, node }),
    );
  return {
    consoleRequest: { path: nodePath(node), proxy: 'termproxy' },
    display: 'terminal',
    node,
    target: `node/${node}`,
    hasTerminal: true,
  };
}

async function findGuestTarget(
  { key, api }: IntentCluster,
  { vmid, name, display }: Request & { readonly vmid: number },
): Promise<ConsoleTarget> {
  const guest = await findGuest(api, vmid);
  if (guest === null || guest.node === null)
    throw new ChangeRejectedError(
      404,
      'guest_unknown',
      consoleProxyMessages.guestUnknown({ cluster: key, vmid }),
    );
  const label = targetLabel(key, guest);
  if (name != null && name !== guest.name)
    throw new ChangeRejectedError(
      409,
      'guest_replaced',
      consoleProxyMessages.guestReplaced({ guest: label, name }),
    );
  if (guest.template === true)
    throw new ChangeRejectedError(
      409,
      'guest_template',
      consoleProxyMessages.guestTemplate({ guest: label }),
    );
  const { node } = guest;
  const { status } = await withNodeErrors(node, label, readGuestStatus(api, node, guest.type, vmid));
  if (status !== 'running')
    throw new ChangeRejectedError(409, 'guest_stopped', consoleProxyMessages.guestStopped({ guest: label }));
  const selected =
    guest.type === 'lxc'
      ? { display: 'terminal' as const, serial: undefined, hasTerminal: true }
      : await withNodeErrors(node, label, chooseDisplay({ key, api }, guest, node, display));
  return {
    consoleRequest: {
      path: guestPath(node, guest.type, vmid),
      proxy: selected.display === 'terminal' ? 'termproxy' : 'vncproxy',
      ...(selected.serial === undefined ? {} : { serial: selected.serial }),
    },
    display: selected.display,
    node,
    target: `${guest.type}/${vmid}`,
    hasTerminal: selected.hasTerminal,
  };
}

/** Awaits a request to the guest's node, and attributes its errors to that node rather than the cluster. */
async function withNodeErrors<T>(node: string, label: string, read: Promise<T>): Promise<T> {
  try {
    return await read;
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    if (/does not exist/i.test(error.message))
      throw new ChangeRejectedError(
        409,
        'guest_moved',
        consoleProxyMessages.guestMoved({ guest: label, node }),
      );
    throw new ChangeRejectedError(
      502,
      'node_unreachable',
      consoleProxyMessages.nodeUnreachable({ guest: label, node, reason: error.message }),
    );
  }
}

/** Chooses the console type of a VM. It has a graphical console unless its display is a serial port or `none`. */
async function chooseDisplay(
  { key, api }: Pick<IntentCluster, 'key' | 'api'>,
  guest: PveGuestRow,
  node: string,
  requested: ConsoleDisplay | undefined,
): Promise<{
  readonly display: ConsoleDisplay;
  readonly serial: string | undefined;
  readonly hasTerminal: boolean;
}> {
  const config = await pveApi.guestConfig.read(api, { node, kind: guest.type, vmid: guest.vmid, current: 1 });
  const vga = /^(?:type=)?([\w-]+)/.exec(String(config.vga ?? ''))?.[1] ?? 'std';
  const ports = Object.keys(config)
    .filter((name) => serialPort.test(name))
    .sort();
  const serial = serialPort.test(vga) ? vga : ports[0];
  const hasScreen = vga !== 'none' && !serialPort.test(vga);
  const display = requested ?? (hasScreen ? 'screen' : 'terminal');
  const label = targetLabel(key, guest);
  if (display === 'screen' && !hasScreen)
    throw new ChangeRejectedError(
      409,
      'no_screen',
      consoleProxyMessages.noScreen({ guest: label, display: vga }),
    );
  if (display === 'terminal' && serial === undefined)
    throw new ChangeRejectedError(
      409,
      'no_serial_port',
      (hasScreen ? consoleProxyMessages.noSerialPortUseGraphicalConsole : consoleProxyMessages.noSerialPort)({
        guest: label,
      }),
    );
  return { display, serial: display === 'terminal' ? serial : undefined, hasTerminal: serial !== undefined };
}

function targetLabel(key: string, { type, vmid, name }: PveGuestRow): string {
  const guest = guestLabel({ kind: type, vmid, name });
  return consoleProxyMessages.guestInCluster({ guest, cluster: key });
}
