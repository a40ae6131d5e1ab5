/** The container templates that a simulated node offers for download. */
export const templateCatalog = [
  {
    template: 'debian-12-turnkey-gitea_18.0-1_amd64.tar.gz',
    section: 'turnkeylinux',
    headline: 'TurnKey Gitea',
  },
  { template: 'fedora-42-default_20250428_amd64.tar.xz', section: 'system', headline: 'Fedora 42' },
  { template: 'rockylinux-9-default_20240912_amd64.tar.xz', section: 'system', headline: 'Rocky Linux 9' },
].map((row) => ({ ...row, type: 'lxc', location: `http://templates.example/${row.template}` }));
