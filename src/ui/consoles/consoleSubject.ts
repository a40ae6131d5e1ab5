import { plainText } from '../../base/text.ts';
import type { ConsoleRequest } from '../../contract/consoles.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { guestLabel, nameText } from '../../domain/text/labels.ts';
import type { DeskPicture } from '../changes/changesPoller.ts';
import { type OperateRefusal, operateRefusal } from '../operations/operateGate.ts';

/** A guest or node whose console can be opened. */
export interface ConsoleSubject {
  /** Console id of the guest or node. */
  readonly id: string;
  readonly connectionId: string;
  readonly connectionName: string;
  /** Key of its cluster. */
  readonly cluster: string;
  /** For the tab: "web-1 · lab". */
  readonly title: string;
  readonly request: ConsoleRequest;
}

/** Why no console can be opened, and what helps. */
export interface ConsoleRefusal {
  readonly sentence: string;
  readonly remedy: OperateRefusal['remedy'] | 'start';
}

/** The guest or node behind a record: a node, a guest, or an HA resource. `null` for anything else. */
export function consoleSubject(model: FleetModel, recordId: string): ConsoleSubject | null {
  const entry = model.entryOf(recordId);
  if (entry === undefined) return null;
  const cluster = entry.record.key;
  const of = (id: string, label: string, request: ConsoleRequest): ConsoleSubject => ({
    id,
    connectionId: entry.connection.id,
    connectionName: plainText(entry.connection.name, 60),
    cluster,
    title: `${label} · ${clusterDisplayName(model, entry)}`,
    request: { cluster, ...request },
  });
  const node = model.node(recordId);
  if (node !== undefined) return of(recordId, nameText(node.name), { node: node.name });
  const guest = model.guest(recordId) ?? model.guestOf(recordId);
  return guest === undefined
    ? null
    : of(model.guestId(entry.id, guest.vmid), guestLabel(guest), { vmid: guest.vmid, name: guest.name });
}

/** Why there is no console, as far as that is known here; the server looks again. */
export function consoleRefusal(
  model: FleetModel,
  { id, cluster }: ConsoleSubject,
  picture: Pick<DeskPicture, 'me' | 'isOffered' | 'connectionName' | 'nameCluster'> | undefined,
): ConsoleRefusal | null {
  const guest = model.guest(id);
  if (guest?.template === true) return { sentence: 'A template never runs.', remedy: null };
  if (picture?.isOffered === true && picture.me?.consoles_available === false)
    return { sentence: `${picture.connectionName} opens no consoles. Update that server.`, remedy: null };
  const refusal = operateRefusal(picture, cluster, 'open_console');
  if (refusal !== null) return refusal;
  return guest?.status === 'stopped' ? { sentence: 'It does not run.', remedy: 'start' } : null;
}
