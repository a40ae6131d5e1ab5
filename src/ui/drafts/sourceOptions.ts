import { formatBytes, formatNameList } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { storageOfVolume } from '../../base/volumeId.ts';
import type { CreationSource } from '../../contract/intent/guidedChanges.ts';
import type { OptionChoice } from '../../contract/operate/optionChoices.ts';
import type { FormOption } from '../../contract/pages/form.ts';
import { creationMessages as messages } from './creationMessages.ts';

/** Converts the sources, nodes and storages that a server lists to the options of a form. */

const groups = {
  template: messages.templates,
  iso: messages.isoImages,
  ostemplate: messages.containerImages,
};

/** Returns the option for a source. Its value is a template's VMID, or a volume ID. */
export function sourceOption(source: CreationSource): FormOption {
  const group = groups[source.type]();
  if (source.type === 'template') {
    const { vmid, name, node } = source;
    const detail =
      node === null
        ? messages.template({ vmid })
        : messages.templateOnNode({ vmid, node: plainText(node, 60) });
    return { value: String(vmid), label: plainText(name ?? String(vmid), 100), detail, group };
  }
  const { volume, nodes, size_bytes: sizeBytes } = source;
  const location = (source.type === 'iso' ? messages.isoOnStorage : messages.containerTemplateOnStorage)({
    storage: plainText(storageOfVolume(volume), 60),
    nodes: plainText(formatNameList(nodes, 3), 100),
  });
  return {
    value: volume,
    label: plainText(volume.slice(volume.indexOf('/') + 1), 100),
    detail: sizeBytes === null ? location : `${location}, ${formatBytes(sizeBytes)}`,
    group,
  };
}

/** Explains why a list of sources is empty or incomplete; `undefined` if it is neither. */
export function sourceProblem(count: number, [problem]: readonly string[]): string | undefined {
  const incomplete = problem === undefined ? null : messages.listIncomplete({ reason: plainText(problem) });
  return joinSentences(count === 0 ? messages.noSources() : null, incomplete) || undefined;
}

/** Returns the option for a node or a storage. Its label includes the free space, or the obstacle. */
export function choiceOption({ value, detail, unavailableReason }: OptionChoice): FormOption {
  const note = plainText(unavailableReason ?? detail ?? '', 70);
  return { value, label: note === '' ? plainText(value, 60) : `${plainText(value, 60)} (${note})` };
}

/** Returns options for distinct names. */
export function nameOptions(names: readonly string[]): FormOption[] {
  return [...new Set(names)].map((value) => ({ value, label: plainText(value, 100) }));
}
