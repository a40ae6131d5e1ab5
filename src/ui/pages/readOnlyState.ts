import { broadPrivileges } from '../../contract/config/accessLevels.ts';
import { operationNames } from '../../contract/operate/operations.ts';
import { requiredPrivileges } from '../../contract/operate/privileges.ts';
import type { Span } from '../../contract/pages/page.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { supportsRemedies } from '../../domain/model/writePermissions.ts';
import { stateView } from '../../domain/states/states.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { availabilityMessages } from '../operations/availabilityMessages.ts';
import { checkPrivileges, checkWriteAccess, type OperationRejection } from '../operations/operationChecks.ts';
import { commonMessages } from '../text/commonMessages.ts';

/** Builds the read-only indicator in the header of a page. */

const changePermissions = ['operate_guests', 'operate_nodes', 'manage_ha', 'manage_jobs'] as const;

/**
 * Returns the Read-Only indicator for a page's header, with a link to enable write access if that would help. Empty if
 * the user can make changes or the permissions are unknown.
 */
export function readOnlyState(model: FleetModel, recordId: string): Span[] {
  const entry = model.entryOf(recordId);
  if (entry === undefined) return [];
  const permissions = model.permissions(entry.connection.id);
  // An older server uses no optional privilege, and so never reports one as missing.
  const token = supportsRemedies(permissions)
    ? entry.record
    : { ...entry.record, missingOptionalPrivileges: broadPrivileges };
  const tokenRejection: OperationRejection | null = operationNames.every(
    // The privileges of some operations, such as downloads, are known only once their options are chosen.
    (name) =>
      requiredPrivileges(name, { vmid: null, node: null }).length === 0 ||
      checkPrivileges(name, token) !== null,
  )
    ? { reason: 'notPermitted', text: availabilityMessages.tokenReadOnly(), remedy: 'turnOnWrites' }
    : null;
  const rejections = changePermissions.map(
    (name) => checkWriteAccess(permissions, entry.record.key, name) ?? tokenRejection,
  );
  const rejection = rejections.find((candidate) => candidate?.remedy != null) ?? rejections[0];
  if (rejection == null || rejections.includes(null)) return [];
  const state = { state: stateView(commonMessages.readOnly, 'notice', 'lock', rejection.text) };
  return rejection.remedy === null
    ? [state]
    : [
        state,
        ' ',
        { link: changeTextMessages.turnOnWrites(), action: { kind: 'turnOnWrites', id: entry.id } },
      ];
}
