import * as z from 'zod';
import { isSyncTag } from '../../../netbox/desired/sharedObjects.ts';
import { slugOf } from '../../../netbox/slug.ts';
import { proxmoxTag } from '../../changes/checks/settings/normalizeNetBoxDiff.ts';
import { parseTags, pendingTag } from '../../changes/execution/guestCalls/tags.ts';
import { listRows, nullIfUnavailable } from '../../netbox/read/listRows.ts';
import type { BranchChanges } from './branchChanges.ts';
import type { ChangeSource } from './guestResolver.ts';
import type { Payload } from './pluginPayload.ts';

/** Translates the tags that a branch added or removed into edits that leave a guest's other tags alone. */

/** A NetBox tag. The sync matches a Proxmox tag by either property. */
interface Tag {
  readonly name: string;
  readonly slug?: string | null;
}

/** The tags that were added to and removed from a VM. */
export interface TagChanges {
  readonly added: readonly Tag[];
  readonly removed: readonly Tag[];
}

/** A list of tag names, as in NetBox's change records. */
const tagNamesSchema = z.array(z.string()).catch([]);
const tagSchema = z.object({ name: z.string(), slug: z.string() });

/** Returns the tags that the branch added to a VM or removed from it. */
export async function readTagChanges(
  { vm, client }: ChangeSource,
  changes: BranchChanges,
): Promise<TagChanges> {
  const toTag = (name: string): Tag => vm.tags.find((tag) => tag.name === name) ?? { name };
  const versions = changes.vmVersions(vm.id);
  const before = tagNamesSchema.parse(versions.before.tags);
  const after = tagNamesSchema.parse(versions.after.tags);
  const main = tagNamesSchema.parse(versions.main.tags);
  const removed = before.filter((name) => main.includes(name) && !after.includes(name));
  const query = removed.map((name) => ['name', name] as const);
  const rows =
    query.length === 0 ? [] : await nullIfUnavailable(listRows(client, '/extras/tags/', tagSchema, query));
  return {
    added: after.filter((name) => !before.includes(name) && !main.includes(name)).map(toTag),
    removed: removed.map((name) => rows?.find((tag) => tag.name === name) ?? { name }),
  };
}

/** Returns the payload fields that apply the changes to a guest with these tags. */
export function mergeTags({ added, removed }: TagChanges, liveTags: string): Payload {
  const live = parseTags(liveTags);
  const toAdd = added
    .filter((tag) => !isSyncTag(tag.slug ?? tag.name) && !live.some((name) => matches(tag, name)))
    .map(({ name }) => proxmoxTag(name))
    .filter((name) => name !== pendingTag);
  const toRemove = live.filter(
    (name) =>
      name !== pendingTag &&
      removed.some((tag) => matches(tag, name)) &&
      !added.some((tag) => matches(tag, name)),
  );
  return {
    ...(toAdd.length === 0 ? {} : { add_tags: [...new Set(toAdd)] }),
    ...(toRemove.length === 0 ? {} : { remove_tags: toRemove }),
  };
}

function matches({ name, slug }: Tag, proxmoxName: string): boolean {
  return [slug, slugOf(name)].includes(slugOf(proxmoxName));
}
