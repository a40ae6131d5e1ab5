import assert from 'node:assert/strict';
import { marketplacePage } from '../../../scripts/lib/marketplacePage.ts';

describe('the Marketplace page', () => {
  const guide = '![Overview](console.png) See [Alarms](alarms.md#a) and [noVNC](https://novnc.com).';

  it('loads images and links from the published documentation', () => {
    assert.equal(
      marketplacePage(guide, 'https://example.net/docs'),
      '![Overview](https://example.net/docs/console.png) See [Alarms](https://example.net/docs/alarms.md#a) and [noVNC](https://novnc.com).',
    );
  });

  it('has no broken image or link if the documentation is not published', () => {
    assert.equal(marketplacePage(guide, undefined), ' See Alarms and [noVNC](https://novnc.com).');
  });

  it('rejects an address without HTTPS', () => {
    assert.throws(() => marketplacePage(guide, 'http://example.net'), /PROXBOX_DOCS_URL/);
  });
});
