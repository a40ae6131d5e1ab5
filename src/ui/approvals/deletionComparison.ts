import { plainText } from '../../base/text.ts';
import type { DeletionComparison, DeletionRequest } from '../../contract/intent/deletionRequest.ts';
import type { Block, PageBlock } from '../../contract/page.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import { guestLabel } from '../changes/guestLabel.ts';
import { explained, section, text } from '../pages/blocks.ts';

/** Comparison with the live guest, as far as it got. */
export type ComparisonReading =
  | { readonly kind: 'reading' }
  | { readonly kind: 'failed'; readonly message: string }
  | { readonly kind: 'read'; readonly comparison: DeletionComparison };

/** How the guest differs from what it was when its deletion was asked for. */
export function comparisonSection(reading: ComparisonReading, request: DeletionRequest): PageBlock {
  const part = (state: StateView, ...blocks: readonly (Block | null)[]): PageBlock =>
    section('comparison', 'When asked and now', explained(state), ...blocks);
  if (reading.kind === 'reading')
    return part(stateView('comparing', 'busy', 'sync', 'The live guest is being read.'));
  if (reading.kind === 'failed')
    return part(stateView('not compared', 'unknown', 'question', reading.message));
  const { live, message, changes } = reading.comparison;
  const explanation = plainText(message ?? '', 300);
  const states: Readonly<Record<typeof live, StateView>> = {
    same: stateView('same as when asked', 'calm', 'pass', explanation),
    changed: stateView('changed since', 'warn', 'git-compare', explanation, 'Compare; reject if in doubt.'),
    replaced: stateView('not the same guest', 'fail', 'error', explanation, 'Reject the request.'),
    gone: stateView('gone', 'off', 'circle-slash', explanation),
    unknown: notReportedState(explanation === '' ? 'The cluster did not answer.' : explanation),
  };
  const isSameGuest = live === 'same' || live === 'changed';
  const total = isSameGuest ? Object.keys(request.metadata_snapshot?.config ?? {}).length : 0;
  const same = total - changes.length;
  return part(
    states[live],
    changes.length === 0 ? null : changedKeys(changes),
    same <= 0 ? null : text([{ quiet: `${same} keys unchanged.` }]),
  );
}

function changedKeys(changes: DeletionComparison['changes']): Block {
  const show = (value: string | null): string => (value === null ? 'not set' : plainText(value, 200));
  return {
    kind: 'list',
    caption: 'Keys that differ',
    columns: [{ title: 'Key' }, { title: 'When asked', isNeeded: true }, { title: 'Now', isNeeded: true }],
    rows: changes.map(({ key, when_asked: asked, now }) => ({
      cells: [plainText(key, 60), show(asked), show(now)],
    })),
  };
}

/** The guest as it was when asked and as it is, as two texts for the editor's own comparison. */
export function comparisonTexts(
  request: DeletionRequest,
  comparison: DeletionComparison,
): { readonly asked: string; readonly now: string } {
  const config = request.metadata_snapshot?.config ?? {};
  const changed = new Map(comparison.changes.map((change) => [change.key, change]));
  const keys = [...new Set([...Object.keys(config), ...changed.keys()])].sort();
  const side = (pick: 'when_asked' | 'now'): string[] =>
    keys.flatMap((key) => {
      const change = changed.get(key);
      const value = change === undefined ? (config[key] ?? null) : change[pick];
      return value === null ? [] : [`${plainText(key, 60)}: ${plainText(value, 2_000)}`];
    });
  const head = `# ${guestLabel(request)}`;
  const ended =
    comparison.live === 'gone'
      ? ['# no longer exists']
      : comparison.live === 'unknown'
        ? ['# could not be read']
        : side('now');
  return {
    asked: `${[head, '# at the time of the request', ...side('when_asked')].join('\n')}\n`,
    now: `${[head, '# now', ...ended].join('\n')}\n`,
  };
}
