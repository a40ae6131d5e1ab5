import { plainText } from '../../base/text.ts';

/** Helpers for escaping untrusted text and building command links in Markdown. */

/**
 * Escapes untrusted text for Markdown tooltips. It escapes every character that could start Markdown, a table, an
 * automatic link, HTML or a theme icon (`$(name)`), so that a guest's name is always displayed literally.
 */
export function escapeMarkdown(text: string, maxLength = 300): string {
  return plainText(text, maxLength).replace(
    /[&<>$\\`*_{}[\]()#+\-.!~|:@=]/g,
    (character) => entities[character] ?? `\\${character}`,
  );
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  $: '&#36;',
};

/** Escapes untrusted text for Markdown that is pasted into a ticket. It escapes fewer characters, to stay readable. */
export function escapeCopiedMarkdown(text: string, maxLength = 300): string {
  return plainText(text, maxLength).replace(/[\\`*_[\]<>|#~]/g, '\\$&');
}

/** Escapes `$(name)` icon syntax in untrusted text for the status bar and quick picks. */
export function escapeIcons(text: string, maxLength = 300): string {
  return plainText(text, maxLength).replaceAll('$(', '\\$(');
}

/** Formats a Markdown link that runs a command. The argument must not contain markup. */
export type CommandLink = (title: string, command: string, argument?: string | object) => string;

/** Formats a VS Code command link. It only works if the tooltip trusts the command. */
export const editorCommandLink: CommandLink = (title, command, argument) => {
  const query = argument === undefined ? '' : `?${encodeLinkQuery(JSON.stringify([argument]))}`;
  return `[${title}](command:${command}${query})`;
};

/** Also encodes parentheses, because a closing one would end the link. */
function encodeLinkQuery(text: string): string {
  return encodeURIComponent(text).replaceAll('(', '%28').replaceAll(')', '%29');
}
