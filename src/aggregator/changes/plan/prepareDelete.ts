import type { ReadDiff } from '../../../contract/intent/diff.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import type { DeletionRecord } from '../../store/deletionRepository.ts';
import { actionOf, guardedActions, needOf } from '../approvals/actions/guardedActions.ts';
import { identityOf } from '../approvals/guestSnapshot.ts';
import { type PreparedChange, refused } from '../guest/preparedChange.ts';
import { blocked, warning } from '../preflight/findings.ts';
import { haConsequencesOfDeletion } from '../preflight/haConsequences.ts';
import { lackFindings } from '../preflight/rightsFindings.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';
import { neededBy } from '../probe/linkedClones.ts';
import { nodeFindings } from './nodeFindings.ts';
import { findGuest } from './prepareUpdate.ts';

/**
 * Checks a deletion. It prepares no call: applying it files a request, and nothing here destroys.
 *
 * @param open the request that is open for this guest, if there is one
 */
export async function prepareDelete(
  diff: ReadDiff,
  probe: ClusterProbe,
  open: Pick<DeletionRecord, 'id' | 'action'> | null,
): Promise<PreparedChange> {
  const facts = await probe.facts();
  const found = findGuest(diff, facts);
  if (!('guest' in found)) return refused([found], found.code, null, diff.payload.node);
  const { guest, node } = found;
  const { vmid } = diff.payload;
  let config: Awaited<ReturnType<ClusterProbe['guestConfig']>>;
  let now: Awaited<ReturnType<ClusterProbe['guestStatus']>>;
  try {
    // The list of guests is up to 10 s old; whether this one runs is asked of itself.
    [config, now] = await Promise.all([
      probe.guestConfig(node, diff.kind, vmid),
      probe.guestStatus(node, diff.kind, vmid),
    ]);
  } catch (error) {
    const why = error instanceof HttpFailure ? error.message : 'unexpected failure';
    return refused(
      [
        ...nodeFindings(facts, node, false),
        blocked('guest_unreadable', `Guest ${vmid} cannot be read: ${why}.`),
      ],
      'unreadable',
      guest.name,
      node,
    );
  }
  const findings = [
    ...nodeFindings(facts, node, false),
    open === null
      ? warning(
          'delete_routed_to_deletion_request',
          'Applying this asks for the deletion; a second person decides.',
        )
      : open.action === 'destroy'
        ? warning('deletion_already_requested', `Deletion request ${open.id} already asks for this.`)
        : blocked(
            'other_request_open',
            `Request ${open.id} is open: guest ${vmid} shall be ${actionOf(open).done}. Have that decided first.`,
          ),
  ];
  findings.push(...(await lackFindings([needOf(guardedActions.destroy, vmid)], probe)));
  if (config.values.protection === '1')
    findings.push(
      blocked(
        'guest_protected',
        `Guest ${vmid} is protected against removal in Proxmox. Take the protection off there first.`,
      ),
    );
  if (guest.template || config.values.template === '1') {
    const clones = await probe.linkedClones({ vmid, kind: diff.kind, node, config: config.values });
    findings.push(
      clones.length === 0
        ? warning('guest_is_template', `Guest ${vmid} is a template; linked clones need it.`)
        : blocked('template_in_use', neededBy(vmid, clones)),
    );
  }
  if (now.status !== 'stopped')
    findings.push(
      warning(
        'guest_not_stopped',
        `Guest ${vmid} is ${now.status ?? 'in an unknown state'}; it has to be stopped before the request can be executed.`,
      ),
    );
  const lock = config.values.lock ?? now.lock;
  if (lock !== null)
    findings.push(
      warning('guest_locked', `Guest ${vmid} is locked (${lock}); it cannot be destroyed before that ends.`),
    );
  const ha = await haConsequencesOfDeletion({ kind: diff.kind, vmid, node }, facts.ha, probe);
  if (ha === null)
    findings.push(
      blocked('ha_unknown', 'What this does to HA was not reported. Plan again when HA can be read.'),
    );
  // The guest list has no name for a new guest, and the old one for a renamed guest, for up to 10s.
  const name = config.values.name ?? config.values.hostname ?? null;
  const shownName = name ?? guest.name;
  return {
    findings,
    changes: [{ key: 'guest', before: `${shownName ?? vmid} on ${node}`, after: null }],
    ha: ha ?? [],
    calls: [],
    isNoChange: open?.action === 'destroy',
    name: shownName,
    node,
    seen: JSON.stringify({
      node,
      name,
      kind: guest.kind,
      // A number can be given to another guest of the same name.
      identity: identityOf(diff.kind, config.values),
      ha: ha?.map(({ id, effect }) => [id, effect]) ?? null,
    }),
  };
}
