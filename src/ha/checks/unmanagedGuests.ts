import type { ClusterSnapshot } from '../prediction/clusterSnapshot.ts';
import { sidOf } from '../prediction/guestIds.ts';
import { checkMessages } from './checkMessages.ts';
import { type CheckResult, subjectsOf, titleFields } from './finding.ts';
import { formatNames } from './formatNames.ts';
import { missingDataMessages } from './missingDataMessages.ts';

/** Finds running guests that are not managed by HA, on clusters that use HA for other guests. */
export function findUnmanagedGuests(snapshot: ClusterSnapshot): CheckResult {
  const emptyResult: CheckResult = { findings: [], missingInputs: [] };
  const usesHa = snapshot.resources.some(
    ({ configured, requestState }) => configured !== false && requestState !== 'ignored',
  );
  if (!usesHa) return emptyResult;
  const running = snapshot.guests.filter(({ status, template }) => status === 'running' && !template);
  const unreportedCount = running.filter(({ haManaged }) => haManaged === 'unknown').length;
  const missingInputs =
    unreportedCount === 0 ? [] : [missingDataMessages.runningHaMembershipMissing({ count: unreportedCount })];
  const guests = running
    .filter(({ haManaged }) => haManaged === 'notManaged')
    .sort((a, b) => a.vmid - b.vmid);
  if (guests.length === 0) return { ...emptyResult, missingInputs };
  const sids = guests.map(sidOf);
  const count = guests.length;
  return {
    findings: [
      {
        id: 'unmanaged-guests',
        code: 'unmanaged-guests',
        severity: 'information',
        ...titleFields(
          count === 1
            ? checkMessages.unmanagedGuestTitle.message({ sid: formatNames(sids) })
            : checkMessages.unmanagedGuestsTitle.message({ count }),
        ),
        explanation: checkMessages.unmanagedGuests({ sids: formatNames(sids), count }),
        nextStep: checkMessages.unmanagedGuestsStep(),
        subjects: subjectsOf({
          sids,
          nodes: [...new Set(guests.flatMap(({ node }) => (node === null ? [] : [node])))].sort(),
        }),
      },
    ],
    missingInputs,
  };
}
