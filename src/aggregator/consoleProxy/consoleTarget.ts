import * as z from 'zod';
import type { ConsoleDisplay, consoleRequestSchema } from '../../contract/consoles.ts';
import { HttpFailure } from '../../http/httpFailure.ts';
import { type PveGuestRow, pveNodeRow } from '../../pve/clusterResources.ts';
import type { ConsoleWish } from '../../pve/pveConsole.ts';
import { parsePveRows } from '../../pve/values.ts';
import { guestPath, type IntentCluster } from '../changes/intentCluster.ts';
import { IntentRefusal } from '../changes/intentRefusal.ts';
import { findGuest as findRow, readGuestStatus } from '../changes/probe/guestState.ts';

/** What a console is opened of, as the cluster has it now. */
export interface ConsoleTarget {
  readonly wish: ConsoleWish;
  readonly display: ConsoleDisplay;
  readonly node: string;
  /** As the journal names it: `qemu/105`, `node/pve1`. */
  readonly target: string;
  /** Whether it has a terminal beside its screen. */
  readonly hasTerminal: boolean;
}

type Request = z.output<typeof consoleRequestSchema>;

const serialPort = /^serial[0-3]$/;

/**
 * Looks at the live cluster for what is meant. Rejects with `HttpFailure` when it cannot be read.
 *
 * @throws IntentRefusal when there can be no such console now
 */
export async function findTarget(cluster: IntentCluster, request: Request): Promise<ConsoleTarget> {
  return request.vmid === undefined
    ? findNode(cluster, request.node ?? '')
    : findGuest(cluster, { ...request, vmid: request.vmid });
}

async function findNode({ key, api }: IntentCluster, node: string): Promise<ConsoleTarget> {
  const data = await api.get('/nodes');
  const { rows } = parsePveRows(pveNodeRow, Array.isArray(data) ? data : []);
  const found = rows.find((row) => row.node === node);
  if (found === undefined) throw new IntentRefusal(404, 'node_unknown', `${key} has no node ${node}.`);
  if (found.status === 'offline')
    throw new IntentRefusal(
      409,
      'node_offline',
      `${node} of ${key} is offline, so it has no shell. Look at it where it stands, or over its remote management.`,
    );
  return {
    wish: { path: `/nodes/${encodeURIComponent(node)}`, proxy: 'termproxy' },
    display: 'terminal',
    node,
    target: `node/${node}`,
    hasTerminal: true,
  };
}

async function findGuest(
  { key, api }: IntentCluster,
  { vmid, name, display }: Request & { readonly vmid: number },
): Promise<ConsoleTarget> {
  const guest = await findRow(api, vmid);
  if (guest === null || guest.node === null)
    throw new IntentRefusal(
      404,
      'guest_unknown',
      `${key} shows no guest ${vmid}. It was removed, or the cluster's token lacks VM.Audit on it.`,
    );
  const who = wordsOf(key, guest);
  if (name != null && name !== guest.name)
    throw new IntentRefusal(
      409,
      'guest_replaced',
      `${who} was called ${name} when you chose it. Refresh, and look whether it is the one that you mean.`,
    );
  if (guest.template === true)
    throw new IntentRefusal(409, 'guest_template', `${who} is a template, which never runs.`);
  const { node } = guest;
  const { status } = await ofNode(key, node, who, readGuestStatus(api, node, guest.type, vmid));
  if (status !== 'running')
    throw new IntentRefusal(
      409,
      'guest_stopped',
      `${who} does not run, so it has no console. Start it first.`,
    );
  const shown =
    guest.type === 'lxc'
      ? { display: 'terminal' as const, serial: undefined, hasTerminal: true }
      : await ofNode(key, node, who, displayOf({ key, api }, guest, node, display));
  return {
    wish: {
      path: guestPath(node, guest.type, vmid),
      proxy: shown.display === 'terminal' ? 'termproxy' : 'vncproxy',
      ...(shown.serial === undefined ? {} : { serial: shown.serial }),
    },
    display: shown.display,
    node,
    target: `${guest.type}/${vmid}`,
    hasTerminal: shown.hasTerminal,
  };
}

/** Passes on what the guest's node answers; what it fails with is about that node, not about the cluster. */
async function ofNode<T>(key: string, node: string, who: string, reading: Promise<T>): Promise<T> {
  try {
    return await reading;
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    if (/does not exist/i.test(error.message))
      throw new IntentRefusal(
        409,
        'guest_moved',
        `${who} is no longer on ${node}: it was moved or removed a moment ago. Try again.`,
      );
    throw new IntentRefusal(
      502,
      'node_unreachable',
      `${who} is on ${node} of ${key}, which does not answer for it: ${error.message}. Look at that node first.`,
    );
  }
}

/** A virtual machine shows a screen unless its display is one of its serial ports, or none. */
async function displayOf(
  { key, api }: Pick<IntentCluster, 'key' | 'api'>,
  guest: PveGuestRow,
  node: string,
  wanted: ConsoleDisplay | undefined,
): Promise<{
  readonly display: ConsoleDisplay;
  readonly serial: string | undefined;
  readonly hasTerminal: boolean;
}> {
  const data = await api.get(`${guestPath(node, guest.type, guest.vmid)}/config?current=1`);
  const config = z.record(z.string(), z.unknown()).catch({}).parse(data);
  const vga = /^(?:type=)?([\w-]+)/.exec(String(config.vga ?? ''))?.[1] ?? 'std';
  const ports = Object.keys(config)
    .filter((name) => serialPort.test(name))
    .sort();
  const serial = serialPort.test(vga) ? vga : ports[0];
  const hasScreen = vga !== 'none' && !serialPort.test(vga);
  const display = wanted ?? (hasScreen ? 'screen' : 'terminal');
  const who = wordsOf(key, guest);
  if (display === 'screen' && !hasScreen)
    throw new IntentRefusal(
      409,
      'no_screen',
      `${who} has no screen: its display is ${vga}. Open its terminal, or change the display and restart it.`,
    );
  if (display === 'terminal' && serial === undefined)
    throw new IntentRefusal(
      409,
      'no_serial_port',
      `${who} has no serial port, so it has no terminal. Add one (serial0: socket) and restart it${hasScreen ? ', or open its screen' : ''}.`,
    );
  return { display, serial: display === 'terminal' ? serial : undefined, hasTerminal: serial !== undefined };
}

function wordsOf(key: string, { type, vmid, name }: PveGuestRow): string {
  return `${key}/${type === 'lxc' ? 'ct' : 'vm'} ${vmid}${name === null ? '' : ` ${name}`}`;
}
