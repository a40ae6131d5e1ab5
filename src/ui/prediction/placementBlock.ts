import type { PageBlock } from '../../contract/pages/page.ts';
import { columns, lines, section, text } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { placementViewMessages } from './placementViewMessages.ts';
import type { PlacementView } from './placementViewTypes.ts';

/**
 * Lays out the placement section of a guest page: the summary, expected moves, rules, and the eligibility of each
 * node.
 */
export function placementBlock(view: PlacementView): PageBlock {
  const { summary, movement, moveConditions, facts, rules, nodes, notes } = view;
  return section(
    'placement',
    placementViewMessages.title(),
    text([{ strong: summary }]),
    text([{ state: movement }]),
    ...moveConditions.map(text),
    facts.length === 0 ? null : columns('facts', { kind: 'facts', facts }),
    rules.length === 0
      ? text(placementViewMessages.noRules())
      : section('rules', placementViewMessages.rulesAndGroups(), {
          kind: 'list',
          caption: placementViewMessages.rulesAndGroups(),
          columns: [
            { title: placementViewMessages.name() },
            { title: placementViewMessages.effect() },
            { title: placementViewMessages.constraint() },
          ],
          rows: rules.map(({ name, state, text: constraint }) => ({
            cells: [name, [{ state }], constraint],
          })),
        }),
    nodes.length === 0
      ? null
      : section('nodes', commonMessages.nodes(), {
          kind: 'list',
          caption: commonMessages.nodes(),
          columns: [
            { title: commonMessages.node() },
            { title: placementViewMessages.eligibility() },
            { title: placementViewMessages.priority(), isTitleRequired: true },
            { title: placementViewMessages.haResources(), isTitleRequired: true },
            { title: commonMessages.reason() },
          ],
          rows: nodes.map(({ node, state, priority, resources, reason }) => ({
            cells: [node, [{ state }], priority, resources, reason],
          })),
        }),
    notes.length === 0 ? null : section('notes', placementViewMessages.caveats(), lines(notes)),
  );
}
