import { plainText } from '../../base/text.ts';
import type { IntentClient } from '../../client/intentClient.ts';
import type { OperationStep } from '../../contract/operate/operationRoutes.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { availabilityOf } from './availability.ts';
import { fetchPreview, isWarning } from './consequenceText.ts';
import { haImpactMessages as messages } from './haImpactMessages.ts';

/**
 * Appends the steps that add each guest to HA once its own step has succeeded. It appends none if the user may not run
 * them, or if HA is not predicted to recover the guests. `note` says which applies.
 */
export async function withHaSteps(
  model: FleetModel,
  entry: ClusterEntry,
  client: Pick<IntentClient, 'previewSteps'>,
  first: readonly (OperationStep & { readonly vmid: number })[],
) {
  const steps = [
    ...first,
    ...first.map(
      ({ vmid, name }, index): OperationStep => ({
        operation: 'add_to_ha',
        vmid,
        name,
        options: {},
        depends_on: [index],
      }),
    ),
  ];
  const preview = await fetchPreview(client, entry.record.key, steps);
  const reason =
    first
      .map(({ vmid }) => availabilityOf(model, model.guestId(entry.id, vmid))('add_to_ha'))
      .find((found) => found !== null && found.reason !== 'notApplicable')?.text ??
    preview.consequences.find((each) => isWarning(each) && ['failover', 'unknown'].includes(each.topic))
      ?.message;
  return reason === undefined
    ? {
        steps,
        preview,
        note: `${messages.thenAddedToHa()} ${messages.willBeManaged({ count: first.length })}`,
      }
    : { steps: first, preview: null, note: messages.notAddedToHa({ reason: plainText(reason) }) };
}
