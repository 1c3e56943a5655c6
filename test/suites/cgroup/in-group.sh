#!/busybox sh
# Starts Node.js in the member's cgroup. It is a separate copy, so that the kernel charges its pages to the member, not to the clients.
echo $$ >/sys/fs/cgroup/member/cgroup.procs && exec /member-node "$@"
