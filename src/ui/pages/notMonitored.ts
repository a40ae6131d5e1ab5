import type { PageBlock } from '../../contract/pages/page.ts';
import { clusterDisplayName, selectedClusters } from '../../domain/fleet/clusterNames.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { monitorsNodes, showsOnlyGuests } from '../../domain/summary/fleetShape.ts';
import { summaryMessages } from '../../domain/summary/summaryMessages.ts';
import { text } from './blocks.ts';
import type { PageContent } from './pageController.ts';

/** Returns the sentence that says why a page, an export or a command leaves out a cluster. */
export function explainUnmonitored(model: FleetModel, entry: ClusterEntry): string {
  return summaryMessages.onlyGuestsMonitored({ cluster: clusterDisplayName(model, entry) });
}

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
        ...text([{ muted: explainUnmonitored(model, entry) }]),
      }),
    );
  if (!showsOnlyGuests(entries)) return { ...page, blocks: [...page.blocks, ...notes] };
  const { tab, title, banners, choices = [] } = page;
  return { tab, title, banners, choices, subtitle: '', state: '', summary: '', buttons: [], blocks: notes };
}
