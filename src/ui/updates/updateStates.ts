import { formatNameList } from '../../base/format.ts';
import { compareNatural, plainText } from '../../base/text.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { ClusterUpdates, NodeUpdates } from '../../contract/model/updateStatus.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { updateMessages as messages } from './updateMessages.ts';

/** Maps the update status of nodes to display states. */

/** Proxmox refreshes the package lists once a day. */
const maxListAgeMs = 3 * 24 * 3_600_000;

/**
 * Returns the state of a node's pending updates. It is "up to date" only if all packages are visible and the package
 * lists are recent.
 *
 * @param serverNowMs the time on the aggregator's clock.
 */
export function pendingState(node: NodeUpdates, serverNowMs: number): StateView {
  const { pending, pendingScope, pendingError, incompletePackages, refreshedAtMs } = node;
  const count = pending.length;
  if (incompletePackages.length > 0) {
    const packages = formatNameList(incompletePackages.map(nameText), 5);
    return stateView(messages.incomplete, 'warn', 'warning', messages.incompleteExplanation({ packages }));
  }
  if (pendingScope === 'unknown') return unknownState(node, node.error ?? pendingError);
  if (pendingScope === 'main') {
    const reason =
      pendingError === null || pendingError.code === 'forbidden'
        ? messages.needsSysModify()
        : messages.listFailed({ reason: errorReason(pendingError) });
    return count > 0
      ? stateView(messages.atLeast.message({ count }), 'neutral', 'package', reason)
      : stateView(messages.notVisible, 'unknown', 'eye-closed', reason);
  }
  if (count > 0)
    return stateView(
      messages.available.message({ count }),
      'neutral',
      'package',
      messages.availableExplanation(),
    );
  if (node.hasRefreshFailed === true)
    return stateView(messages.noneListed, 'unknown', 'question', messages.refreshFailedExplanation());
  return refreshedAtMs === null || serverNowMs - refreshedAtMs > maxListAgeMs
    ? stateView(messages.noneListed, 'unknown', 'question', messages.staleListsExplanation())
    : stateView(messages.upToDate, 'ok', 'pass', messages.upToDateExplanation());
}

/** Returns whether a node needs a reboot to run its newest kernel. */
export function rebootState(node: NodeUpdates): StateView {
  const kernels = { running: nameText(node.runningKernel ?? ''), newest: nameText(node.newestKernel ?? '') };
  switch (node.reboot) {
    case 'needed':
      return stateView(
        messages.rebootNeeded,
        'warn',
        'debug-restart',
        messages.rebootNeededExplanation(kernels),
      );
    case 'notNeeded':
      return stateView(messages.rebootNotNeeded, 'ok', 'pass', messages.rebootNotNeededExplanation());
    case 'pinned':
      return stateView(messages.pinned, 'notice', 'pinned', messages.pinnedExplanation(kernels));
    case 'unknown':
      return unknownState(node, node.error, messages.rebootUnknownExplanation());
  }
}

/** Returns one line for each component whose version differs between the nodes of a cluster. */
export function differenceTexts({ differences }: ClusterUpdates): string[] {
  return differences.flatMap(({ component, versions }) => {
    if (component === 'unknown') return [];
    const format = component === 'manager' ? messages.mixedPveVersions : messages.mixedKernel;
    return [format({ versions: formatNameList(versions.map(nameText), 4) })];
  });
}

/** Returns the newest version of a component in a cluster, if it is newer than the given one. */
export function newerVersionIn(
  { differences }: ClusterUpdates,
  component: 'manager' | 'kernel',
  version: string | null,
): string | null {
  const newest = differences.find((difference) => difference.component === component)?.versions[0];
  return newest !== undefined && version !== null && compareNatural(newest, version) > 0
    ? nameText(newest)
    : null;
}

/** Explains why a node or cluster could not be read. */
export function readErrorText(error: FleetError): string {
  return error.code === 'forbidden'
    ? messages.privilegeMissing()
    : messages.readFailed({ reason: errorReason(error) });
}

function unknownState({ readAtMs }: NodeUpdates, error: FleetError | null, explanation = ''): StateView {
  if (error === null && readAtMs === null)
    return stateView(messages.loading, 'unknown', 'ellipsis', messages.loadingExplanation());
  const label = error?.code === 'forbidden' ? messages.notVisible : messages.unknown;
  return stateView(label, 'unknown', 'question', error === null ? explanation : readErrorText(error));
}

function errorReason({ message }: FleetError): string {
  return plainText(message).replace(/\.$/, '');
}
