import { guestLabel } from '../../../../contract/guestName.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import type { GuestOperation } from '../../../../contract/operate/guest/guestOperations.ts';
import type { OptionChoices } from '../../../../contract/operate/optionChoices.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { guestUnreadable } from '../approvals/liveGuests.ts';
import { readGuestSubject } from './guestSubject.ts';
import { operationByName } from './operationRegistry.ts';
import { operationStepMessages } from './operationStepMessages.ts';

/** Identifies an option of a guest operation, together with the options chosen so far. */
interface OptionQuery {
  readonly vmid: number;
  readonly operation: GuestOperation;
  readonly option: string;
  readonly chosen: Readonly<Record<string, string>>;
}

/**
 * Lists the possible values of an option for a guest. Rejects with {@link ChangeRejectedError}: 404 when the guest does
 * not exist or the option has no list, and 502 when the cluster cannot be read.
 */
export async function listChoices(
  cluster: IntentCluster,
  { vmid, operation, option, chosen }: OptionQuery,
  nowMs: number,
): Promise<OptionChoices> {
  const list = operationByName(operation).choices?.[option];
  if (list === undefined)
    throw new ChangeRejectedError(
      404,
      'option_unknown',
      operationStepMessages.noChoices({ operation, option }),
    );
  try {
    const guest = await readGuestSubject(cluster.api, vmid);
    if (guest === null)
      throw new ChangeRejectedError(
        404,
        reasonCodes.guestDeleted,
        changeServiceMessages.guestNoLongerExists({ guest: guestLabel({ vmid }), cluster: cluster.key }),
      );
    return await list(guest, { api: cluster.api, chosen, nowMs });
  } catch (error) {
    throw error instanceof HttpFailure ? guestUnreadable(cluster, { vmid }, error) : error;
  }
}
