import type { PageBlock } from '../../contract/page.ts';
import { clusterDisplayName, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { monitorsNodes, showsOnlyGuests } from '../../domain/summary/fleetShape.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { text } from './blocks.ts';
import type { PageContent } from './pageController.ts';

/**
 * Completes a page about nodes, storages or backups with a sentence for each selected cluster that shows only one
 * user's guests. If no other cluster is selected, the sentences replace the page's figures and actions.
 */
export function withUnmonitoredClusters(model: FleetModel, selected: string, page: PageContent): PageContent {
  const entries = selectedClusters(model, selected);
  const notes = entries
    .filter((entry) => !monitorsNodes(entry))
    .map(
      (entry): PageBlock => ({
        id: `notMonitored.${entry.id}`,
        ...text([
          { muted: commonMessages.onlyGuestsMonitored({ cluster: clusterDisplayName(model, entry) }) },
        ]),
      }),
    );
  if (!showsOnlyGuests(entries)) return { ...page, blocks: [...page.blocks, ...notes] };
  const { tab, title, banners, choices = [] } = page;
  return { tab, title, banners, choices, subtitle: '', state: '', summary: '', buttons: [], blocks: notes };
}
