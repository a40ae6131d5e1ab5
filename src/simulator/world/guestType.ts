/** VM or container, as named in Proxmox's API paths. */
export type GuestType = 'qemu' | 'lxc';
