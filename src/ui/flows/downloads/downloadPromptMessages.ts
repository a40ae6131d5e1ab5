import { defineMessages } from '../../../base/messageCatalog.ts';

/** Texts of the commands that download an ISO image or a container template. */
export const downloadPromptMessages = defineMessages('downloadPrompt', {
  selectCluster: 'Select the cluster to download to',
  selectNode: 'Select the node that will download the file',
  noNodes: 'No node of this cluster is online. Try again later.',
  loadingCatalog: 'Checking the template catalog of {node}',
  selectTemplate: 'Select a template',
  emptyCatalog: 'The catalog is empty. Run "pveam update" on {node}, or enter a URL.',
  fromUrl: 'Enter a URL…',
  url: 'Enter the URL of the file.',
  filename: 'Enter the file name.',
  checksum: 'Paste the checksum of the file (optional).',
  summary: '{node} will download {filename} to {storage}.',
  notVerified: 'Without a checksum, the file will not be verified.',
  urlLogged: 'Proxmox will write the whole URL, including any password or token, to its task log.',
  download: 'Download',
});
