import { strict as assert } from 'node:assert';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { findNode, findNodeHeaders } from '../../../scripts/lib/node.mjs';

describe('finding Node by major version', () => {
  const { PATH, NVM_DIR } = process.env;
  let folder: string;

  const putNode = (version: string, ...place: readonly string[]): string => {
    const home = path.join(folder, ...place);
    const file = path.join(home, 'bin', 'node');
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, `#!/bin/sh\necho v${version}\n`);
    chmodSync(file, 0o755);
    const include = path.join(home, 'include', 'node');
    mkdirSync(include, { recursive: true });
    writeFileSync(
      path.join(include, 'node_version.h'),
      `#define NODE_MAJOR_VERSION ${version.split('.')[0]}\n`,
    );
    return file;
  };

  beforeEach(() => {
    folder = mkdtempSync(path.join(tmpdir(), 'proxbox-node-'));
    process.env.PATH = path.join(folder, 'usr', 'bin');
    process.env.NVM_DIR = path.join(folder, 'nvm');
  });
  afterEach(() => {
    process.env.PATH = PATH;
    if (NVM_DIR === undefined) delete process.env.NVM_DIR;
    else process.env.NVM_DIR = NVM_DIR;
    rmSync(folder, { recursive: true, force: true });
  });

  it('prefers the running Node', () => {
    putNode('24.99.0', 'usr');
    assert.equal(findNode(24), process.execPath);
  });

  it('finds Node and its headers on the PATH', () => {
    const installed = putNode('17.2.0', 'usr');
    putNode('17.9.0', 'nvm', 'versions', 'node', 'v17.9.0');
    assert.equal(findNode(17), installed);
    assert.equal(findNodeHeaders(17), path.join(folder, 'usr'));
  });

  it('falls back to the newest matching version from nvm', () => {
    putNode('18.1.0', 'usr');
    putNode('17.9.0', 'nvm', 'versions', 'node', 'v17.9.0');
    const newest = putNode('17.10.0', 'nvm', 'versions', 'node', 'v17.10.0');
    assert.equal(findNode(17), newest);
    assert.equal(findNodeHeaders(17), path.join(folder, 'nvm', 'versions', 'node', 'v17.10.0'));
  });

  it('finds nothing if only other versions are installed', () => {
    putNode('18.1.0', 'usr');
    assert.equal(findNode(17), undefined);
    assert.equal(findNodeHeaders(17), undefined);
  });
});
