/** Maps Proxmox OS types to NetBox platforms. */

/** Platform names by Proxmox `ostype`. Other values do not identify an operating system. */
const platforms: Readonly<Record<string, string>> = {
  l24: 'Linux 2.4',
  l26: 'Linux',
  solaris: 'Solaris',
  wxp: 'Windows XP',
  w2k: 'Windows 2000',
  w2k3: 'Windows Server 2003',
  w2k8: 'Windows Server 2008',
  wvista: 'Windows Vista',
  win7: 'Windows 7/2008 R2',
  win8: 'Windows 8/2012',
  win10: 'Windows 10/2016/2019',
  win11: 'Windows 11/2022/2025',
  alpine: 'Alpine Linux',
  archlinux: 'Arch Linux',
  centos: 'CentOS',
  debian: 'Debian',
  devuan: 'Devuan',
  fedora: 'Fedora',
  gentoo: 'Gentoo',
  nixos: 'NixOS',
  opensuse: 'openSUSE',
  ubuntu: 'Ubuntu',
};

/** The names that proxbox-api uses instead. */
const inheritedNames: Readonly<Record<string, string>> = {
  l24: 'Linux (kernel 2.4)',
  l26: 'Linux (kernel 2.6 or newer)',
  win7: 'Windows 7',
  win8: 'Windows 8',
  win10: 'Windows 10',
  win11: 'Windows 11',
};

/** A platform's name, and proxbox-api's name for it if that differs. */
export interface Platform {
  readonly name: string;
  readonly inheritedName: string | undefined;
}

/** Returns the NetBox platform for a Proxmox `ostype`, or `null` if there is none. */
export function platformOf(osType: string | null): Platform | null {
  const name = platforms[osType ?? ''];
  return name === undefined ? null : { name, inheritedName: inheritedNames[osType ?? ''] };
}
