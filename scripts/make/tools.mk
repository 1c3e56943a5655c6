# Tools, which are installed when they are first needed

install: node_modules/.package-lock.json

node_modules/.package-lock.json: package.json package-lock.json
	@echo 'installing the npm packages, which takes up to a minute'
	npm ci --no-audit --no-fund --ignore-scripts
	@touch $@

node:
	@scripts/node.sh $(NODE_VERSION) >/dev/null

# $(call debian,PROGRAMS,PACKAGES) installs the packages unless all programs are in the PATH.
debian = @type $(1) >/dev/null 2>&1 || { \
  [ "$$(id -u)" = 0 ] || [ -n '$(SUDO)' ] || { echo 'install $(1) first, or add SUDO=sudo' >&2; exit 1; }; \
  echo 'installing $(2)'; \
  $(SUDO) apt-get update -qq && $(SUDO) env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $(2) >/dev/null; }

# $(call own,PROGRAMS,NAMES) asks for programs of which Debian's release is too old.
own = @type $(1) >/dev/null 2>&1 || { echo 'install $(2) first' >&2; exit 1; }

redis:
	$(call debian,redis-server redis-cli redis-benchmark,redis-server redis-tools)

newer-servers:
	@for name in valkey redis etcd; do test/support/conda-programs.sh $$name >/dev/null; done

go:
	$(call own,go,Go 1.27)

# CHROMIUM may name another Chrome.
chromium:
	$(call debian,$(or $(CHROMIUM),chromium),chromium fonts-inter fonts-dejavu-core)

maven:
	$(call own,mvn javac,Java 25 and Maven 3.10)

tcl:
	$(call debian,tclsh,tcl)

sidekiq:
	$(call debian,sidekiq,ruby-sidekiq)

# `type` finds only programs, so a missing header asks for one that doesn't exist.
slow-disks:
	$(call debian,gcc /sbin/mkfs.ext4 /sbin/losetup $(if $(wildcard /usr/include/fuse3/fuse_lowlevel.h),,libfuse3-dev),gcc libc6-dev libfuse3-dev e2fsprogs mount)

file-systems:
	$(call debian,/sbin/mkfs.ext4 /sbin/mkfs.xfs /sbin/mkfs.btrfs btrfs chattr mount,e2fsprogs xfsprogs btrfs-progs mount)

qemu:
	$(call debian,qemu-system-x86_64 busybox /sbin/mkfs.ext4,qemu-system-x86 busybox e2fsprogs)

suite: $(if $(filter cgroup,$(NAME)),build qemu)

python: install
	@test/support/python-redis.sh >/dev/null

s3-servers: python
	@test/support/s3-servers.sh >/dev/null

release-tools: go
	@scripts/release-tools.sh >/dev/null
