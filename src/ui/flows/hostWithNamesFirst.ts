import { withNameFirst } from '../../contract/guestName.ts';
import type { Host } from '../host/host.ts';
import type { PickItem } from '../host/prompts.ts';
import { withNamesFirst } from '../text/namesFirst.ts';

/** Returns a host whose prompts and notifications name a guest as pages do. */
export function hostWithNamesFirst(host: Host): Host {
  return {
    ...host,
    async pick(items, options) {
      const originals = byShownItem(items);
      const picked = await host.pick([...originals.keys()], withNamesFirst(options));
      return picked && (originals.get(picked) ?? picked);
    },
    async pickMany(items, options) {
      const originals = byShownItem(items);
      const picked = await host.pickMany([...originals.keys()], withNamesFirst(options));
      return picked?.map((item) => originals.get(item) ?? item);
    },
    input: ({ value, ...options }) =>
      host.input({ ...withNamesFirst(options), ...(value !== undefined && { value }) }),
    confirm: (confirmation) => host.confirm(withNamesFirst(confirmation)),
    ask: (question, detail, buttons) => host.ask(withNameFirst(question), withNameFirst(detail), buttons),
    notify: (severity, text, ...rest) => host.notify(severity, withNameFirst(text), ...rest),
    progress: (title, ...rest) => host.progress(withNameFirst(title), ...rest),
    compareText: (left, right, title) => host.compareText(left, right, withNameFirst(title)),
  };
}

/** An item also holds the data of its flow, so only its three texts are converted. */
function byShownItem<Item extends PickItem>(items: readonly Item[]): Map<Item, Item> {
  return new Map(
    items.map((item) => {
      const { label, description, detail } = item;
      const texts = { label, description, detail };
      const shown = withNamesFirst(texts);
      return [shown === texts ? item : { ...item, ...shown }, item];
    }),
  );
}
