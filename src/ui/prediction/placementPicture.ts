import { formatBytes, formatPercent } from '../../base/format.ts';
import { compareNatural, plainText } from '../../base/text.ts';
import type { FatedResource, TargetNode } from '../../contract/model/whatIf.ts';
import { type StateView, toneRank } from '../../contract/stateView.ts';
import { notReportedState, stateView } from '../../domain/states/states.ts';
import type { ClusterPicture } from '../../ha/prediction/clusterPicture.ts';
import { isShortOfMemory, shortOfMemory } from '../../ha/prediction/loadAfter.ts';
import type { GuestCell, GuestFate, NodeColumn } from './foresightAnswer.ts';

/** Cells drawn per node, those first of which something becomes; the rest is counted. */
const mostCells = 80;

/** What becomes of an HA resource, in words with sign and tone. */
function fateState(fated: FatedResource | undefined): StateView {
  if (fated === undefined) return stateView('stays', 'calm', 'circle-outline', 'It stays where it is.');
  const why = plainText(fated.why ?? '', 200);
  switch (fated.fate) {
    case 'recovers':
      return stateView(
        `to ${plainText(fated.to ?? '?', 60)}`,
        'busy',
        'arrow-right',
        why === '' ? 'It is started there.' : why,
      );
    case 'takenOver':
      return stateView(`given to ${plainText(fated.to ?? '?', 60)}`, 'calm', 'arrow-right', why);
    case 'moves':
      return stateView(
        fated.to === null ? 'moving now' : `moves to ${plainText(fated.to, 60)}`,
        'busy',
        'arrow-swap',
        why,
      );
    case 'stuck':
      return stateView('stuck', 'fail', 'error', why);
    case 'fails':
      return stateView('cannot start', 'fail', 'error', why);
    case 'down':
      return stateView('stays down', 'warn', 'circle-slash', why);
    case 'waits':
      return stateView('waits', 'warn', 'watch', why);
    case 'stays':
      return stateView('stays', 'calm', 'circle-outline', why);
    case 'unknown':
      return notReportedState(why === '' ? 'Its state was not reported.' : why);
  }
}

export type NodeCells = Pick<NodeColumn, 'before' | 'after'>;

/**
 * Guests of every node before and after, as cells. What finds no other node stays drawn where it was.
 *
 * @param down guests that stop with their node because HA does not start them elsewhere, HA resources it ignores among them.
 */
export function cellsByNode(
  { resources }: ClusterPicture,
  fates: ReadonlyMap<string, FatedResource>,
  down: readonly GuestFate[] = [],
): ReadonlyMap<string, NodeCells> {
  const nodes = new Map<string, { before: Drawn[]; after: Drawn[] }>();
  const draw = (node: string | null, side: 'before' | 'after', drawn: Drawn): void => {
    if (node === null) return;
    const cells = nodes.get(node) ?? { before: [], after: [] };
    nodes.set(node, cells);
    cells[side].push(drawn);
  };
  const isDown = new Set(down.map(({ id }) => id));
  for (const { sid, name, node, configured } of resources) {
    if (configured === false || isDown.has(sid)) continue;
    const fated = fates.get(sid);
    const cell = (): GuestCell => ({
      id: sid,
      label: `${sid.split(':')[1] ?? sid} ${plainText(name ?? '', 40)}`.trim(),
      state: fateState(fated),
    });
    const drawn = { isAffected: fated !== undefined, cell };
    draw(node, 'before', drawn);
    draw(fated === undefined ? node : (fated.to ?? fated.from), 'after', drawn);
  }
  for (const { id, label, from, state } of down)
    for (const side of ['before', 'after'] as const)
      draw(from, side, {
        isAffected: true,
        cell: () => ({ id, label: label.replace(/^\w+:/, ''), state }),
      });
  return new Map(
    [...nodes].map(([node, { before, after }]) => [node, { before: fitting(before), after: fitting(after) }]),
  );
}

interface Drawn {
  readonly isAffected: boolean;
  readonly cell: () => GuestCell;
}

function fitting(cells: readonly Drawn[]): GuestCell[] {
  if (cells.length <= mostCells) return cells.map(({ cell }) => cell());
  const shown = [...cells].sort((a, b) => Number(b.isAffected) - Number(a.isAffected)).slice(0, mostCells);
  const state = stateView('not drawn', 'calm', 'ellipsis', 'The table lists them.');
  return [
    ...shown.map(({ cell }) => cell()),
    { id: 'more', label: `and ${cells.length - mostCells} more`, state },
  ];
}

/** A row of the table below the picture. */
export function fatedRow(fated: FatedResource): GuestFate {
  const state = fateState(fated);
  return {
    id: fated.sid,
    label: `${fated.sid} ${plainText(fated.name ?? '', 60)}`.trim(),
    from: fated.from ?? 'not reported',
    to: fated.to ?? 'none',
    state,
    why: state.explanation,
  };
}

/** What needs somebody first, then by id. */
export function worstFirst(rows: readonly GuestFate[]): GuestFate[] {
  const rank = ({ state }: GuestFate): number => (state.tone === 'busy' ? 0 : toneRank[state.tone]);
  return [...rows].sort((a, b) => rank(b) - rank(a) || compareNatural(a.id, b.id));
}

/** "memory 8 GiB → 12 GiB of 16 GiB · cpu 5 % → 9 %"; empty for a node that takes nothing because it is gone. */
export function loadText(target: TargetNode | undefined): string {
  if (target === undefined) return '';
  const { beforeBytes, afterBytes, maxBytes, cpuBefore, cpuAfter } = target;
  return `memory ${bytes(beforeBytes)} → ${bytes(afterBytes)} of ${bytes(maxBytes)} · cpu ${percent(cpuBefore)} → ${percent(cpuAfter)}`;
}

/** A node that is not what the question takes away: whether it goes on, and whether all that comes to it fits. */
export function targetState(
  name: string,
  { nodes }: ClusterPicture,
  target: TargetNode | undefined,
): StateView {
  const node = nodes.find((candidate) => candidate.name === name);
  if (node?.online === false)
    return stateView(
      'not online',
      'off',
      'debug-disconnect',
      'It takes no guests, because it is not online.',
    );
  if (node?.haState === 'maintenance')
    return stateView(
      'maintenance',
      'held',
      'tools',
      'It takes no guests, because it is in maintenance itself.',
    );
  if (node?.online !== true)
    return stateView('not reported', 'unknown', 'question', 'Whether it is online was not reported.');
  return target !== undefined && isShortOfMemory(target)
    ? stateView('short of memory', 'warn', 'warning', shortOfMemory(plainText(name, 60)))
    : stateView('stays', 'calm', 'server', 'This node keeps running.');
}

function percent(ratio: number | null): string {
  return ratio === null ? 'unknown' : formatPercent(ratio);
}

function bytes(value: number | null): string {
  return value === null ? 'unknown' : formatBytes(value);
}
