import { plainText } from '../../base/text.ts';
import type { ApprovalRequest, RequestComparison } from '../../contract/intent/approvalRequest.ts';
import type { Block, PageBlock } from '../../contract/pages/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { changeTextMessages } from '../changes/changeTextMessages.ts';
import { requestGuestLabel } from '../changes/requestGuestLabel.ts';
import { buttons, explainedState, pageButton, section } from '../pages/blocks.ts';
import { approvalViewMessages } from './approvalViewMessages.ts';
import { requestPageMessages } from './requestPageMessages.ts';

/** Shows how a guest has changed since its approval request was created. */

/** The loading state or result of comparing a request with the live guest. */
export type ComparisonResult =
  | { readonly kind: 'loading' }
  | { readonly kind: 'failed'; readonly message: string }
  | { readonly kind: 'read'; readonly comparison: RequestComparison };

/** Returns the page section that lists the changes since the request. */
export function comparisonSection(result: ComparisonResult): PageBlock {
  const sectionWith = (state: StateView, ...blocks: readonly (Block | null)[]): PageBlock =>
    section('comparison', requestPageMessages.comparisonTitle(), explainedState(state), ...blocks);
  if (result.kind === 'loading')
    return sectionWith(
      stateView(requestPageMessages.comparing, 'busy', 'sync', requestPageMessages.comparingExplanation()),
    );
  if (result.kind === 'failed')
    return sectionWith(stateView(requestPageMessages.notCompared, 'unknown', 'question', result.message));
  const { liveState, message, changes } = result.comparison;
  const explanation = plainText(message ?? '', 300);
  const states: Readonly<Record<typeof liveState, StateView>> = {
    same: stateView(requestPageMessages.unchanged, 'ok', 'pass', explanation),
    changed: stateView(
      requestPageMessages.changed,
      'warn',
      'git-compare',
      explanation,
      requestPageMessages.changedNextStep(),
    ),
    replaced: stateView(
      requestPageMessages.replaced,
      'fail',
      'error',
      explanation,
      requestPageMessages.rejectRequest(),
    ),
    deleted: stateView(requestPageMessages.deleted, 'off', 'circle-slash', explanation),
    unknown: notReportedState(explanation === '' ? approvalViewMessages.noClusterResponse() : explanation),
  };

  return sectionWith(
    states[liveState],
    changes.length === 0 ? null : changesTable(changes),
    changes.length === 0 ? null : buttons(pageButton('compare', requestPageMessages.compare())),
  );
}

function changesTable(changes: RequestComparison['changes']): Block {
  const formatValue = (value: string | null): string =>
    value === null ? changeTextMessages.notSet() : plainText(value, 200);
  return {
    kind: 'list',
    caption: requestPageMessages.changedSettings(),
    columns: [
      { title: requestPageMessages.settingColumn() },
      { title: requestPageMessages.atRequest(), isTitleRequired: true },
      { title: requestPageMessages.current(), isTitleRequired: true },
    ],
    rows: changes.map(({ key, requestedValue, currentValue }) => ({
      cells: [plainText(key, 60), formatValue(requestedValue), formatValue(currentValue)],
    })),
  };
}

/** Returns the guest's configuration at request time and now, as the two sides for the diff editor. */
export function comparisonTexts(
  request: ApprovalRequest,
  comparison: RequestComparison,
): { readonly requested: string; readonly current: string } {
  const config = request.metadata_snapshot?.config ?? {};
  const changed = new Map(comparison.changes.map((change) => [change.key, change]));
  const keys = [...new Set([...Object.keys(config), ...changed.keys()])].sort();
  const configLines = (side: 'requestedValue' | 'currentValue'): string[] =>
    keys.flatMap((key) => {
      const change = changed.get(key);
      const value = change === undefined ? (config[key] ?? null) : change[side];
      return value === null ? [] : [`${plainText(key, 60)}: ${plainText(value, 2_000)}`];
    });
  const header = `# ${requestGuestLabel(request)}`;
  const currentLines =
    comparison.liveState === 'deleted'
      ? [`# ${requestPageMessages.guestDeleted()}`]
      : comparison.liveState === 'unknown'
        ? [`# ${requestPageMessages.currentUnavailable()}`]
        : configLines('currentValue');
  return {
    requested: `${[header, `# ${requestPageMessages.atRequest()}`, ...configLines('requestedValue')].join('\n')}\n`,
    current: `${[header, `# ${requestPageMessages.current()}`, ...currentLines].join('\n')}\n`,
  };
}
