import { plainText } from '../../base/text.ts';
import { guestTitle } from '../../contract/guestName.ts';
import type { ConsoleRequest } from '../../contract/operate/consoles.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import type { ChangesSnapshot } from '../changes/changesPoller.ts';
import { availabilityMessages } from '../operations/availabilityMessages.ts';
import { checkWriteAccess, type OperationRejection } from '../operations/operationChecks.ts';
import { consoleTargetMessages } from './consoleTabMessages.ts';

/** Determines which console belongs to a record, and whether the user can open it. */

/** A guest or node whose console can be opened. */
export interface ConsoleTarget {
  /** The id of the guest or node in the fleet model. */
  readonly id: string;
  readonly connectionId: string;
  readonly connectionName: string;
  /** The cluster key. */
  readonly cluster: string;
  /** The tab title: "web-1 · lab". */
  readonly title: string;
  readonly request: ConsoleRequest;
}

/** The reason why a console cannot be opened, and the action that would fix it. */
export interface ConsoleRejection {
  readonly text: string;
  readonly remedy: OperationRejection['remedy'] | 'start';
}

/** Returns the console target for a node, a guest or an HA resource, or `null` for any other record. */
export function consoleTarget(model: FleetModel, recordId: string): ConsoleTarget | null {
  const entry = model.entryOf(recordId);
  if (entry === undefined) return null;
  const cluster = entry.record.key;
  const toTarget = (id: string, label: string, request: ConsoleRequest): ConsoleTarget => ({
    id,
    connectionId: entry.connection.id,
    connectionName: plainText(entry.connection.name, 60),
    cluster,
    title: `${label} · ${clusterDisplayName(model, entry)}`,
    request: { cluster, ...request },
  });
  const node = model.node(recordId);
  if (node !== undefined) return toTarget(recordId, nameText(node.name), { node: node.name });
  const guest = model.guest(recordId) ?? model.guestOf(recordId);
  return guest === undefined
    ? null
    : toTarget(model.guestId(entry.id, guest.vmid), guestTitle(guest), {
        vmid: guest.vmid,
        name: guest.name,
      });
}

/** Checks on the client whether a console can be opened. The server checks again. */
export function consoleRejection(
  model: FleetModel,
  { id, cluster }: ConsoleTarget,
  snapshot: Pick<ChangesSnapshot, 'me' | 'supportsChanges' | 'connectionName' | 'clusterNameOf'> | undefined,
): ConsoleRejection | null {
  const guest = model.guest(id);
  if (guest?.template === true) return { text: consoleTargetMessages.template(), remedy: null };
  if (snapshot?.supportsChanges === true && snapshot.me?.consoles_available === false)
    return {
      text: consoleTargetMessages.unsupported({ connection: snapshot.connectionName }),
      remedy: null,
    };
  const rejection = checkWriteAccess(snapshot, cluster, 'open_console');
  if (rejection !== null) return rejection;
  if (guest !== undefined && model.isOffline(model.clusterIdOf(id) ?? '', guest.node))
    return { text: availabilityMessages.guestNodeOffline(), remedy: null };
  return guest?.status === 'stopped'
    ? { text: consoleTargetMessages.guestNotRunning(), remedy: 'start' }
    : null;
}
