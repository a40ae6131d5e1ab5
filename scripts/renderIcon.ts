// Renders the extension's icon from media/icon.svg, because the Marketplace accepts only bitmaps.
// Usage: node scripts/renderIcon.ts
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { rootDir } from './lib/base.mjs';
import { launchBrowser } from './lib/browser.ts';

const browser = await launchBrowser();
try {
  const page = await browser.newPage({ viewport: { width: 256, height: 256 } });
  const svg = readFileSync(path.join(rootDir, 'media', 'icon.svg'), 'utf8');
  await page.setContent(`<body style="margin: 0; line-height: 0">${svg}</body>`);
  await page.screenshot({ path: path.join(rootDir, 'media', 'icon.png'), omitBackground: true });
} finally {
  await browser.close();
}
