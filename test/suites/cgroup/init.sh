#!/busybox sh
# The first process of the virtual machine. If it fails, the kernel panics and QEMU exits.
set -e
/busybox mkdir -p /proc /sys /dev /tmp
/busybox mount -t proc proc /proc
/busybox mount -t sysfs sysfs /sys
/busybox mount -t devtmpfs devtmpfs /dev
/busybox mount -t cgroup2 cgroup2 /sys/fs/cgroup
/busybox ip link set lo up
echo +memory >/sys/fs/cgroup/cgroup.subtree_control
# The defaults of a machine with 16 GiB. Those of this small one would cap socket buffers before the member's limit does.
echo 190000 253000 380000 >/proc/sys/net/ipv4/tcp_mem
/node /guest.cjs || true
/busybox reboot -f
