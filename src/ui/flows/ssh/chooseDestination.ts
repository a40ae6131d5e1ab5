import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import type { PickItem } from '../../host/prompts.ts';
import {
  formatDestination,
  isIpAddress,
  isSshHost,
  isSshUser,
  parseDestination,
  reachableAddresses,
  type SshDestination,
} from '../../ssh/sshDestination.ts';
import { sshMessages as messages } from '../../ssh/sshMessages.ts';
import type { FlowContext } from '../flowContext.ts';
import { loadDestination, saveDestination } from './savedDestination.ts';

/** Suggests SSH destinations for a guest or node, and lets the user choose one. */

export interface SshSubject {
  readonly id: string;
  /** The name for display. */
  readonly name: string;
}

interface Suggestions {
  /** Where each valid address comes from, by address. */
  readonly addresses: ReadonlyMap<string, string>;
  readonly user?: string | undefined;
  /** Explains an empty list of addresses. */
  readonly problem?: string | undefined;
}

/** SSH is needed most when Proxmox does not respond. */
const readTimeoutMs = 5_000;
const maxListedAddresses = 20;

/** Returns the remembered destination, or asks for one if there is none or its address has changed. */
export async function chooseDestination(
  context: FlowContext,
  subject: SshSubject,
  { shouldAsk = false } = {},
): Promise<SshDestination | null> {
  const { id, name } = subject;
  const saved = loadDestination(context, id);
  if (saved?.wasReported === false && !shouldAsk) return saved.destination;
  const suggestions = await context.host.progress(messages.readingAddresses({ name }), () =>
    readSuggestions(context, id),
  );
  const { addresses, problem = messages.noAddress() } = suggestions;
  const isOutdated =
    saved?.wasReported === true && addresses.size > 0 && !addresses.has(saved.destination.host);
  if (saved !== null && !isOutdated && !shouldAsk) return saved.destination;
  const instruction = addresses.size === 0 ? problem : messages.selectDestination();
  const placeHolder = isOutdated
    ? messages.addressChanged({ name, host: saved.destination.host })
    : instruction;
  const login = saved?.destination ?? { user: suggestions.user };
  const ownName = (context.model.guest(id) ?? context.model.node(id))?.name ?? '';
  const items = [
    ...(saved === null || isOutdated ? [] : [toItem(saved.destination, messages.current())]),
    ...[...addresses]
      .slice(0, maxListedAddresses)
      .map(([host, source]) => toItem({ ...login, host }, source)),
    ...(isSshHost(ownName) ? [toItem({ host: ownName }, messages.byName())] : []),
  ].filter((item, index, all) => all.findIndex(({ label }) => label === item.label) === index);
  const destination = await prompt(context, items, messages.title({ name }), placeHolder);
  if (destination !== null)
    await saveDestination(context, id, { destination, wasReported: addresses.has(destination.host) });
  return destination;
}

type DestinationItem = PickItem & { readonly destination?: SshDestination };

function toItem(destination: SshDestination, description: string): DestinationItem {
  return { label: formatDestination(destination), description, destination };
}

async function prompt(
  { host }: FlowContext,
  items: readonly DestinationItem[],
  title: string,
  placeHolder: string,
): Promise<SshDestination | null> {
  const picked = await host.pick<DestinationItem>([...items, { label: messages.enterOther() }], {
    title,
    placeHolder,
  });
  if (picked === undefined) return null;
  if (picked.destination !== undefined) return picked.destination;
  const entered = await host.input({
    title,
    prompt: messages.destinationPrompt(),
    value: items[0]?.label ?? '',
    validateInput: (text) => (parseDestination(text.trim()) === null ? messages.invalidDestination() : null),
  });
  return entered === undefined ? null : parseDestination(entered.trim());
}

async function readSuggestions(
  { model, server, clock, logger }: FlowContext,
  id: string,
): Promise<Suggestions> {
  const guest = model.guest(id);
  if (guest === undefined) {
    const ip = model.node(id)?.ip ?? '';
    return { user: 'root', addresses: new Map(isIpAddress(ip) ? [[ip, messages.nodeAddress()]] : []) };
  }
  const connection = server(model.entryOf(id)?.connection.id ?? '')?.connection;
  const { cluster, vmid, kind } = guest;
  const read = async <T>(reading: Promise<T> | undefined): Promise<T | undefined> => {
    let result: T | undefined;
    const store = async (): Promise<void> => {
      result = await reading;
    };
    await waitWithTimeout(store(), clock, readTimeoutMs).catch((error: unknown) =>
      logger.warn('Failed to read a guest for SSH', { error }),
    );
    return result;
  };
  const [facts, detail] = await Promise.all([
    read(connection?.read(routes.guestFacts, { params: { cluster, vmid } })),
    read(kind === 'lxc' ? undefined : connection?.guestDetail(cluster, vmid, 'hour')),
  ]);
  const addresses = (facts?.nics ?? []).flatMap((nic) =>
    reachableAddresses(nic.addresses ?? []).map(
      (ip) => [ip, /^[\w .-]{1,40}$/.test(nic.name) ? nic.name : ''] as const,
    ),
  );
  const lacksAgent = facts?.agent === 'off' || facts?.agent === 'unresponsive';
  const isUnreadable = facts?.guestInfoError !== null || facts.agent === 'forbidden';
  return {
    addresses: new Map(addresses),
    user: kind === 'lxc' ? 'root' : cloudInitUser(detail?.config ?? {}),
    problem: lacksAgent ? messages.noAgent() : isUnreadable ? messages.addressesUnreadable() : undefined,
  };
}

/** A `user` snippet replaces `ciuser`. */
function cloudInitUser({ ciuser = '', cicustom = '' }: Readonly<Record<string, string>>): string | undefined {
  return isSshUser(ciuser) && !/(?:^|,)user=/.test(cicustom) ? ciuser : undefined;
}
