/**
 * The words of Proxmox's states, settings, logs and errors, in lowercase. A recording replaces every other word, so add
 * those that a parser looks for. Add none that could identify a person, an organization or what a guest is used for.
 */
export const knownWords = `
  3ad a aarch64 abort aborted aborting accept access accessnetwork account acl acls acmerenew acquire acquired acting
  action activate activating active actively ad add added addr address addresses affinity after again age agent aio
  airflow alb alert alg algorithm algs alias all allocate allocatespace allocatetemplate allocateuser allow allowed
  alpine already always amd amd64 amx an and annually answer answered answering any anyevent api apiserver aplinfo
  application apr apt aptupdate arch archive archlinux are args arm64 armed arming arriving as asc ascq at ata atom
  attached attempt audit aug auth authenticamd authentication authority auto autofs avail availability available ave
  average avg b back backed backfill backfillfull backfilling background backup backups bad balance base basevol bash
  basic batchmode be because been before began begin behind being big bin binary bind bios bitalg bitmap blank blk
  blob block blocked blocking blocks bluefs bluestore bond bonds bookworm boolean boot boots both bpo bps bridge
  bridgedown broadcast broadwell broken btrfs bucket buckets bulk bus busy but bwlimit by bytes c ca cache cachesize
  calc call callback can canceled canceling cancelled candidate cannot capabilities capability capable cascadelake
  cast cause cd cd9660 cdfs cdrom celeron celsius centos ceph cephfs certain certificate certificates cfg cfs cgroup2
  chain change changed changing character chassis check checking checks checksum child choose chooseleaf chrony chunk
  chunks cicustom cifs class classes clean cleaned cleaning cleanup clearing clearwaterforest client clock clone
  cloned close closed cloud cloudinit cluster clustercreate clusterjoin clusters cmd cnt code command commandnotfound
  commands comment comments common community complete completed completely completing compress compressed conditional
  conf config configfiles configuration configured conflict connect connected connecting connection connections
  conntrack conroe console container containers contains content continues controller convert cooperlake copy core
  corosync corrupt corrupted corruption could count cpu cputype cramfs crash crashed crc create creating creation
  credential credentials crit critical crm cron crs crush ct ctime current currently cut cycle cycles d daemon daemons
  daily damage damaged dat data datacenter dataset datastore datastores day db dc deactivating dead deb debian debug
  dec decides dedup deep default defaults defect defined defines degraded delayed delete deleting deletion delsnapshot
  denied dependent descend description destination destroy details detected detection dev devfs device devices devname
  devuan dhcp did differences different digest dir direct directories directory directsync dirid dirty disabled disarm
  disarmed disarming discard disconnect disk diskless diskread disks dm do does domain done down download downscript
  downtime draid drained draining drbd dri drift drive dropped dump dumpdir duration during dynamic e e1000 e1000e
  eacces eai ecc ecdsa econnrefused econnreset efi efidisk efitype ehostunreach eio either elements emit empty en
  enabled encoding encryption end endpoint enetunreach enoent enospc enotfound enrolled entries entry env eof epipe
  epyc erase erasure erofs err error errors established estimated etc eth etimedout eui event exceeded exceeds except
  exchange exclude excluded excluding exec exist existent exists exit exited exitstatus expected expects export
  exportname ext2 ext3 ext4 extent external extract extractconfig f factor fail failed failing failover fails failure
  fallback false fast fat fat32 faulted fdescfs feature feb fedora fence fencing fetching few ffsplit fidx field fifo
  fifty file fileread files filesystem filesystemmgmt filesystems filewrite filled final finalize find fingerprint
  finish finished firewall firmware first firstn fixed flag flags flat fleecing flush fmt for forbidden force forced
  form format formatting found free freebsd freeze fri friday from front frozen fs fsfreeze fsinfo fstrim full
  function fuse fusefs fw fx g g3 g4 g5 gb gc general generic genoa gentoo genuineintel get getaddrinfo ghz gib global
  globalknownhostsfile glusterfs gmt gnu go gone got graniterapids group groups growing grown guest guestagent guests
  gw gw6 gz gzip ha halt halted hamigrate handle hang hard hardware harelocate has hash hashutdown hastart hastop
  haswell have hdd header headers health helper hex hibernate hidden history holds home hook hookscript host
  hostkeyalias hostname hostpci hosts hour hourly hours http https hwaddr hwtype i i386 i6300esb ibrs icelake id
  identity idle idmap idx if ifname igd ignore ignored image images img imgcopy imgdel impending implemented import
  imported importovf in inactive include includes including incoming incomplete inconsistent incremental incrementally
  indep index indicator ineffective info information inherited init initialized inmigrate input insecure installed
  instead insufficient intact integrity intel interfaces internal interrupt interrupted into inuse invalid io ionice
  iops iothread ip ip6 ipcc is iscsi iscsidirect iso iso9660 issued issuing it item iteration its ivshmem ivybridge
  jan job jobs join journal journald json jul jun k kb keep kept kernel key keyctl keys kib killed kind knet
  knightsmill known ksmtuned kvm kvm64 l24 l26 label lacks lacp laggy lahf large last lastentries later layers lbas
  ldap leaf least left legacy length less leveling lib libexec life lifetime like limit limited line link linked linsysfs
  linux list listed listener live lm lms lo load loaded loading local localhost localnetwork lock locked locks log
  logical logger login logs look lookup loopback lost low lower lowest lrm lsi lun lvm lvmthin lxc lxcfs lzo m macaddr machine
  machines magic mailnotification mailto maintenance make man managed manager manifest manual many map mapped mapper
  mapping mar masked master match max may mb mdev mds media medium megasas member members memory message meta metadata
  method mgr mib microsoft might migrate migrateall migrated migration milan min minimum minutely mirror mismatch
  misplaced missed missing mknod mnt mode model modified modify module mon monday monitor monitors mons month monthly
  more most mount mounted mountoptions move moved moves mp mqueuefs ms msg mtu must n name namespace nas native nbd
  near nearfull need needed needs negative nehalem nesting net netdev netout network never new next nextid nfs nfs3
  nfs4 ni nixos no noatime nobackfill node nodes nodown nofailback noin non nonboot none noout norebalance norecover
  noscrub not notes notice notification notsx noup nov now ns ntfs ntp ntpd ntpsec null nullfs number numeric nvme nvmeof o
  object objects oct of off offline offset ok old oldest omv on once one online only op open openid openmediavault
  opensuse openvz operator ops opt opteron options or order origin osd osdid osdmap osds osinfo other out outdated
  output overdue overlay ovmf ovs ovsbond ovsbridge ovsintport ovsport own owner ownership p pacific package packages
  page pairs pam panicked parallel parameter parameters parent parse parsed part partial partition partitions pass
  passed password path pause paused pauserd pausewr pbs pc pci pcie pct pdu peer peered peering pem pending penryn per
  perc percentage performance permanent perl permission permissions permitted pg pgs phase pid ping pinned pipe pipefail
  plain planned please plug plugintype pm pmx pmxcfs pod point polling pool pools port ports positive possible post
  postfix postmigrate power powerdown powermgmt pre preallocation prediction preempt prelaunch premature premerge
  prepare present pretty previous priority problematic problems proc processor procfs profile program progress proper
  property protected protection protocols proxbox proxied proxmox proxy prune pruning publickey purge put pve pveceph
  pvedaemon pvefw pveproxy pvescheduler pvesm pvesr pvestatd pvevnc pvscsi pwrite q q35 qcow2 qdevice qemu qemu64 qm
  qmclone qmconfig qmcreate qmdelsnapshot qmdestroy qmdump qmeventd qmigrate qmmove qmp qmpause qmreboot qmreset
  qmrestore qmresume qmrollback qmshutdown qmsnapshot qmstart qmstop qmsuspend qmtemplate qnetd quarterly query queued
  queues quiet quincy quit quorate quorum quota qxl r rack raidz ramfs random range rank rate rated raw rbd rc rd re read
  reader reading ready reallocated realm reason reassigned rebalance reboot rec receive received recent recently
  reclaim reconnect recorded records recoverable recovering recovers recovery recv redacted redirected reduced
  redundancy reef references refs refused region registered rejected rejoin released reload reloading relocate remain
  remaining remapped remote removable remove removed removing rename repair repaired repeat repl replacing replay
  replicas replicate replicated replicating replication reported repository request requested required requirements
  requires reserved reset resets resilver resilvered resilvering resize resolution resolve resolved resource resources
  responded responding response restart restarting restarts restorable restore restored restoring restricts resume
  resuming retry return returned reused revert right ro rockstor role rollback rombar rome romfs room root rootdir
  rootfs round route row rows rpool rr rrddata rsa rsvd rsync rtime rtl8139 rule rules run running ryzen s safe samba same
  sandybridge sapphirerapids sat satisfied saturday save saved scan scanned schedule script scrub scrubbed scrubbing
  scsi sdn seabios sec seconds sections sector secure seek semi semiannually send sending sent sep serial server
  service services set settings setup sev sha share shared shell shm short shrinking shutdown shutdowns sid
  sierraforest sign signal signature signed silent similar since single size skew skip skiplock skipping skipsmart
  skylake slaves slow small smart smartmontools smb smbfs smp snapname snapshot snapshots snaptrim snd snippets so
  socket solaris some source space spare spares sparse special specified speed spice spiceproxy spiceshell spillover
  spin split squashfs squid srvreload srvrestart srvstart srvstop ssd ssh sshd ssl stable stale stalled standalone
  standby start startall started starting startup state static statistics status staying stays std step still stop
  stopall stopped stopping storage storages store stored storeid straw straw2 stream string structure stuck subvol
  succeeded successful successfully such sun sunday superseded support supported survives suspend suspendall suspended
  suspending swap switched switching swtpm sync synced sys syscalld syslog system systemd t tag tags take tap tape tar
  target task tasks tb tdx temperature template templates temporary tentacle term terminal termproxy test text tgz
  than thaw the there thin this threads threshold thresholds thu thursday tib ticket ties tile time timed timeframe
  timeout timestamp timesyncd tlb tls tm tmp tmpfs to together token too toofull tools tot total totals tpm tpmstate
  trace tracking transferred transmission trap tries trixie true truenas truncated trunks trust trusted try trying tue
  tuesday tun tunable tunnel turin two type typefilter types u ubuntu udf udma ufs uid unable unauthorized unavail
  unavailable unconfirmed uncorrect uncorrectable undefined undersized underway unexpected unfinished unfound unit
  units unix unknown unlisted unlock unmanaged unnamed unnecessarily unplugged unprotected unraid unreachable unread
  unreadable unrecoverable unresponsive unrestricted unsafe unsupported unusable unused up update upid upload urandom
  uri uring urlencoded usable usb use used user userknownhostsfile usernsexec users using usr utc utils uuid uv v v1
  v2 v3 v4 valid value values var vary vcpus ve vendor ver verbose verification verified verify version versions veth
  vfat vfio vga violation virtio virtiofs vlan vm vma vmdk vmid vmids vms vmstate vmxnet3 vnc vncproxy vncshell vnet
  vnni vol volume volumes vote votes vpopcntdq vz vzclone vzcreate vzdelsnapshot vzdestroy vzdump vzmigrate vzmount
  vzmtunnel vzreboot vzrestore vzresume vzrollback vzshutdown vzsnapshot vzstart vzstop vzsuspend vztemplate vztmpl
  vzumount w2k w2k3 w2k8 wait waiting waits wanted warn warning warnings was watch watchdog wear wearout websocket wed
  wednesday week weekly weight were westmere when which while whole why will win10 win11 win7 win8 windows with within
  without worker workers wr write writeback writes writethrough written wrong wvista wwn wxp x x86 xattr xattrs xeon
  xfs xml xor xpenology xz year yearly yes you zero zeros zfs zfspool zfsutils zone zones zst zstd zvol
`;
