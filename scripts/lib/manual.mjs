// Builds the manual of the packages: Markdown for the editor's preview, and HTML for the browser.
import { copyFileSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import path from 'node:path';
import { rootDir } from './base.mjs';

/** @typedef {{ type: string, content: string, attrSet(name: string, value: string): void }} Token */

const docsDir = path.join(rootDir, 'docs');
const relativeLink = /\[([^\]]*)\]\((?!https?:|#)([^)#]+)(#[^)]*)?\)/g;

/**
 * Returns the anchor that the editor's preview gives a heading.
 * @param {string} heading
 */
export function anchorOf(heading) {
  return heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}

/**
 * Writes every page in both formats, with the pictures and examples that it links to.
 * @param {string} folder
 */
export function writeManual(folder) {
  const markdown = createRequire(import.meta.url)('markdown-it')({ html: true });
  /** @param {string} name */
  const target = (name) => {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    return path.join(folder, name);
  };
  copyFileSync(path.join(rootDir, 'src/web/styles/manual.css'), target('manual.css'));
  for (const page of readdirSync(docsDir, { recursive: true, encoding: 'utf8' })) {
    if (!page.endsWith('.md')) continue;
    const text = readFileSync(path.join(docsDir, page), 'utf8').replaceAll(
      relativeLink,
      (link, label, file) => {
        const name = path.join(path.dirname(page), file);
        // The packages have no other files of the repository, and cannot list a folder.
        if (name.startsWith('..') || path.extname(name) === '') return label;
        if (name.endsWith('.md')) return link;
        // The editor's preview loads only pictures below the folder of their page.
        const copy = name.endsWith('.png') ? path.join('guide', path.basename(name)) : name;
        copyFileSync(path.join(docsDir, name), target(copy));
        return `[${label}](${path.relative(path.dirname(page), copy).replaceAll(path.sep, '/')})`;
      },
    );
    writeFileSync(target(page), text);

    /** @type {Token[]} */
    const tokens = markdown.parse(
      text.replaceAll(relativeLink, (link) => link.replace(/\.md(#[^)]*)?\)$/, '.html$1)')),
      {},
    );
    for (const [index, token] of tokens.entries())
      if (token.type === 'heading_open') token.attrSet('id', anchorOf(tokens[index + 1]?.content ?? ''));
    const title = markdown.utils.escapeHtml(/^# (.+)/m.exec(text)?.[1] ?? 'Manual');
    const root = '../'.repeat(page.split(path.sep).length - 1);
    writeFileSync(
      target(page.replace(/\.md$/, '.html')),
      htmlPage(title, root, markdown.renderer.render(tokens, markdown.options, {})),
    );
  }
}

/**
 * @param {string} title
 * @param {string} root the relative path to the manual's folder.
 * @param {string} body
 */
function htmlPage(title, root, body) {
  // Wide tables and code scroll, so the keyboard must reach them.
  return `<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="UTF-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<link rel="stylesheet" href="${root}manual.css">
</head>
<body>
<nav><a href="${root}README.html">Proxbox manual</a></nav>
<main>
${body.replaceAll(/<(pre|table)>/g, '<$1 tabindex="0">')}</main>
</body>
</html>
`;
}
