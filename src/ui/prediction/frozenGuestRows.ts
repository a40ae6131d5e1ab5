import { plainText } from '../../base/text.ts';
import type { WhatIf } from '../../contract/model/whatIf.ts';
import { stateView } from '../../domain/states/states.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { predictionPageMessages } from './predictionPageMessages.ts';
import type { GuestOutcome } from './predictionReport.ts';

/** Returns the rows for guests that hang on a remaining node. A guest that HA moves already has a row. */
export function frozenGuestRows({ frozen, resources }: Pick<WhatIf, 'frozen' | 'resources'>): GuestOutcome[] {
  const listed = new Set(resources.map(({ sid }) => sid));
  return frozen
    .filter(({ sid }) => !listed.has(sid))
    .map(({ sid, name, node, storage }) => {
      const reason = predictionPageMessages.guestFreezesExplanation({ storage: plainText(storage, 60) });
      return {
        id: sid,
        name: plainText(name ?? '', 60),
        from: node ?? commonMessages.notReported(),
        state: stateView(predictionPageMessages.guestFreezes, 'fail', 'debug-pause', reason),
        reason,
      };
    });
}
