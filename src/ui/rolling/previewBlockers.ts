import { formatNameList } from '../../base/format.ts';
import { joinSentences } from '../../base/text.ts';
import type { RollingMessage, RollingPreview } from '../../contract/rolling/rollingPreview.ts';
import { nameText } from '../../domain/text/labels.ts';
import { messageText } from '../../domain/text/rollingLabels.ts';
import { cephMessages } from '../../ha/ceph/cephMessages.ts';
import { rollingPageMessages as messages } from './rollingPageMessages.ts';

/** Summarizes the blockers in a rolling update's preview, where one cause often produces several blockers. */

const nodeOfflineCode = 'rollingGate.nodeOffline';

const nextSteps: ReadonlyMap<string, () => string> = new Map([
  ['rollingGate.noQuorum', messages.restoreQuorum],
  ['rollingGate.nodeShuttingDown', messages.waitForNode],
  ['rollingGate.nodeInMaintenance', messages.endMaintenance],
  ['rollingGate.haDisarmed', messages.armHa],
  ['rollingGate.cephDaemonsDown', messages.startCephDaemons],
  ['rollingGate.cephRecovering', messages.waitForCeph],
]);

/** Returns the preview as it will be once write access is enabled, if nothing else prevents the start. */
export function withoutReadOnlyBlocker(preview: RollingPreview): RollingPreview {
  const [first, ...others] = preview.blockers;
  return first?.code === 'rolling.writesDisabled' && others.length === 0
    ? { ...preview, can_start: true, blockers: [] }
    : preview;
}

/** Returns the banner's reason and next step, and the remaining blockers, which are listed below it. */
export function summarizeBlockers(blockers: readonly RollingMessage[]): {
  readonly reason: string | null;
  readonly nextStep: string;
  readonly others: readonly RollingMessage[];
} {
  const offline = blockers.filter(({ code }) => code === nodeOfflineCode);
  const [first = null, ...rest] = mergeCephBlockers(blockers.filter(({ code }) => code !== nodeOfflineCode));
  if (offline.length > 0) {
    const params = { nodes: nodeNames(offline), count: offline.length };
    const others = first === null ? [] : [first, ...rest];
    return {
      reason: appendBlockerCount(messages.nodesOffline(params), others),
      nextStep: messages.bringBackOnline(params),
      others,
    };
  }
  return {
    reason: first === null ? null : appendBlockerCount(messageText(first), rest),
    nextStep: nextSteps.get(first?.code ?? '')?.() ?? messages.resolveBlockers({ count: rest.length + 1 }),
    others: rest,
  };
}

function appendBlockerCount(cause: string, { length: count }: readonly RollingMessage[]): string {
  return joinSentences(cause, count === 0 ? null : messages.moreBlockers({ count }));
}

function nodeNames(blockers: readonly RollingMessage[]): string {
  return formatNameList(
    blockers.map(({ params }) => nameText(String(params.node ?? ''))),
    5,
  );
}

/** Merges Ceph blockers that have the same reason into one that lists their nodes. */
function mergeCephBlockers(blockers: readonly RollingMessage[]): RollingMessage[] {
  return blockers.flatMap((blocker) => {
    if (blocker.code !== cephMessages.waitForCeph.code) return blocker;
    const { reason = '' } = blocker.params;
    const group = blockers.filter(({ code, params }) => code === blocker.code && params.reason === reason);
    if (group.length < 2) return blocker;
    return group[0] === blocker
      ? messages.cephCannotTolerateLoss.message({ nodes: nodeNames(group), reason })
      : [];
  });
}
