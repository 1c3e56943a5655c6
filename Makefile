# `make help` lists the commands. `make run` and `make test` need only Node.js, npm and make, and install everything else.
SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
.PHONY: help install build crd transcripts lint format types only sim mutants test check e2e redis e2e-up e2e-load-second-build e2e-run e2e-record e2e-down e2e-features endurance run run-kind

CLUSTER ?= quorate-e2e
CACHE ?= $(or $(KIND_NODE_CACHE),$(HOME)/.cache/kind-node)
# Uses the cluster in KUBECONFIG if it is set, otherwise the kind cluster of `make e2e-up`.
E2E_KUBECONFIG := $(or $(KUBECONFIG),$(CACHE)/$(CLUSTER).kubeconfig)
E2E_PATH = $(CACHE)/bin:$(PATH)
# The tests that `make e2e-run` runs: e2e or e2e-features.
E2E_TIER ?= e2e
# Folder for the JSON reports that CI collects. If empty, none are written.
REPORTS ?=
features_reports = $(or $(REPORTS),.cache/reports)
CLIENTS := $(CURDIR)/node_modules/.cache/clients
APPS := $(CURDIR)/node_modules/.cache/apps
# The tests start the program hundreds of times, and V8's cache of compiled code saves a third of each start.
JEST := NODE_COMPILE_CACHE=$(CURDIR)/node_modules/.cache/v8 NODE_OPTIONS='--experimental-vm-modules --disable-warning=ExperimentalWarning' node node_modules/jest/bin/jest.js \
  --reporters=./scripts/jest-progress.mjs --reporters=summary
report = $(if $(REPORTS),--json --outputFile=$(REPORTS)/$(1).json,)
# `make test` skips long tests (*.long.test.ts), and `make check` runs them.
SHORT := --testPathIgnorePatterns '\.long\.test\.ts$$'
LONG := --testPathPatterns '\.long\.test\.ts$$'
# The pages of the docs need kubectl, and some need helm. Skip what this machine can't run.
found = $(shell PATH='$(E2E_PATH)' command -v $(1))
PAGES = $(if $(call found,kubectl),pages $(if $(call found,helm),,--testPathIgnorePatterns test/pages/helm))

# Tests use the Node.js release of the image, no matter which one is installed on this machine.
NODE_VERSION := $(shell sed -n 's/^ARG NODE_IMAGE=node:\(.*\)-slim$$/\1/p' Dockerfile)
test only coverage long processes scenarios pages e2e-run endurance bench bench-growth bench-keyspace bench-memory bench-protocols bench-scale bench-shards shard-clients juicefs s3 bullmq-suite etcd-suite mutants operator-mutants: export PATH := $(CURDIR)/.cache/node-$(NODE_VERSION)/node_modules/.bin:$(PATH)

.PHONY: node
node:
	@scripts/node.sh $(NODE_VERSION) >/dev/null

help: ## list all commands
	@grep -hE '^[a-z0-9-]+:.*##' $(MAKEFILE_LIST) | awk -F':.*## ' '{printf "  make %-22s %s\n", $$1, $$2}'

install: node_modules/.package-lock.json ## install the npm packages of package-lock.json, if it has changed

node_modules/.package-lock.json: package.json package-lock.json
	@echo 'installing the npm packages, which takes up to a minute'
	npm ci --no-audit --no-fund --ignore-scripts
	@touch $@

build: install ## bundle the program (dist/quorate.cjs) and the development cluster (dist/quorate-dev.cjs)
	node scripts/build.mjs

crd: install ## generate the CRD, the chart's copy of it and the field reference from src/api
	npx esbuild scripts/generate-crd.ts --bundle --platform=node --format=esm --packages=external --log-level=warning | node --input-type=module

.PHONY: manifests
manifests: install release-tools ## render the chart for `quorate-dev` (src/devcluster/session)
	PATH="$$(scripts/release-tools.sh):$$PATH" node scripts/chart-manifests.mjs

transcripts: install ## run the protocol transcripts and record the current behaviour (test/transcripts)
	npx esbuild scripts/record-transcripts.ts --bundle --platform=node --format=esm --packages=external --log-level=warning | node --input-type=module

lint: install ## lint the sources, with type information
	npx oxlint

format: install ## format the sources
	npx oxfmt .

types: install ## check the types
	npx tsc --noEmit -p .
	npx tsc --noEmit -p src/console/page

redis:
	@command -v redis-server >/dev/null && command -v redis-cli >/dev/null && command -v redis-benchmark >/dev/null || { \
	  echo 'installing redis-server and redis-tools, to compare replies with'; \
	  [ "$$(id -u)" = 0 ] || { echo 'install redis-server, redis-cli and redis-benchmark first, or run this as root' >&2; exit 1; }; \
  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends redis-server redis-tools >/dev/null; }

# Only these folders' own tests count: the simulator reaches many branches by chance.
COVERED_BY := 'test/unit/(consensus|disk|hostile|backup/recovery)/|test/transcripts/'
.PHONY: coverage
coverage: install node ## measure which branches of src/consensus and src/disk their tests reach; fails at 95% or less
	$(JEST) --selectProjects unit -w 2 --testPathPatterns $(COVERED_BY) --coverage --coverageReporters text json-summary \
	  --collectCoverageFrom 'src/consensus/**/*.ts' --collectCoverageFrom 'src/disk/**/*.ts' \
	  --coverageThreshold '{"./src/consensus/":{"branches":95},"./src/disk/":{"branches":95}}'

# Debian's version of Go is enough.
.PHONY: go
go:
	@command -v go >/dev/null || { \
	  echo 'installing golang-go, for the second linearizability checker'; \
	  [ "$$(id -u)" = 0 ] || { echo 'install Go 1.19 or later first, or run this as root' >&2; exit 1; }; \
  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends golang-go >/dev/null; }

.PHONY: chromium
chromium:
	@command -v "$${CHROMIUM:-chromium}" >/dev/null || { \
	  echo 'installing chromium, to test the web console'; \
	  [ "$$(id -u)" = 0 ] || { echo 'install chromium first, set CHROMIUM to the path of Chrome, or run this as root' >&2; exit 1; }; \
  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends chromium fonts-inter fonts-dejavu-core >/dev/null; }

.PHONY: screenshots
screenshots: chromium ## test the web console, save all its pages in .cache/screenshots, and update those in the README
	SCREENSHOTS=.cache/screenshots $(MAKE) --no-print-directory only FILES=test/integration/console
	cp .cache/screenshots/console-{overview-light,gaps-dark}.png docs/guides/

.PHONY: python
python: install
	@scripts/python-redis.sh >/dev/null

.PHONY: s3-servers
s3-servers: python
	@scripts/s3-servers.sh >/dev/null

only: install node ## run the tests whose path matches, including long ones: make only FILES=test/unit/disk TEST='words of a title'
	$(JEST) --selectProjects unit integration scenarios pages -w 1 --testPathPatterns '$(or $(FILES),$(error FILES= is missing))' \
	  $(if $(TEST),--testNamePattern '$(TEST)')

.PHONY: redis-suite
redis-suite: build ## run Redis' own tests against three members; needs tclsh and REDIS_SOURCE=FOLDER; JOBS=3
	test/redis-suite/run.sh

.PHONY: bullmq-suite
bullmq-suite: build node redis ## run BullMQ's own tests while leaders are killed: KILL_SECONDS=15, ONLY=flow, SERVER=redis; needs BULLMQ_SOURCE=FOLDER
	@suite=$$(test/bullmq-suite/prepare.sh); exec node test/bullmq-suite/run.ts dist/quorate.cjs $$suite

mutants: install node ## plant known bugs in the store and check that the tests find them (writes a report)
	REPORT=docs/maintainers/reports/mutants.md node scripts/mutants.mjs

sim: install ## simulate whole clusters under faults: SEEDS=20 FIRST=1; also PROTOCOL=MultiPaxos, TRACE=yes, SHRINK=yes, FOCUS=kill,clog, REPORT=FILE
	PROTOCOL=$(PROTOCOL) SEEDS=$(SEEDS) FIRST=$(FIRST) TRACE=$(TRACE) KEEP=$(KEEP) PLAN=$(PLAN) SHRINK=$(SHRINK) REVERT=$(REVERT) FOCUS=$(FOCUS) REPORT=$(REPORT) node scripts/simulate.mjs

.PHONY: sim-shards
sim-shards: install ## simulate moving slots, with a fault at every step (8 minutes): ONLY=^random SEEDS=100 FIRST=1; also EVERY=10, TRACE=yes
	ONLY='$(ONLY)' EVERY='$(EVERY)' SEEDS='$(SEEDS)' FIRST='$(FIRST)' TRACE='$(TRACE)' node scripts/simulate-shards.mjs

.PHONY: sim-pairs
sim-pairs: install ## simulate every pair of fault types: SEEDS=5 for each pair (writes a report)
	SEEDS='$(SEEDS)' WORKERS='$(WORKERS)' REPORT=docs/maintainers/reports/simulation-pairs.md node scripts/simulate-pairs.mjs

.PHONY: corpus
corpus: install ## replay simulations that once failed, with and without their fix: ONLY=4,82 (writes a report)
	ONLY='$(ONLY)' REPORT='$(if $(ONLY),,docs/maintainers/reports/corpus.md)' node scripts/corpus.mjs

.PHONY: operator-mutants
operator-mutants: install node ## plant known bugs in the operator and check that the tests find them: ONLY=O03,O17 (writes a report)
	ONLY='$(ONLY)' POINTS='$(POINTS)' WORKERS='$(WORKERS)' REPORT='$(if $(ONLY),,docs/maintainers/reports/operator-mutants.md)' node scripts/operator-mutants.mjs

.PHONY: operator-crashes
operator-crashes: install ## kill the operator before and after each of its writes: SCENARIO=NAME, SAMPLE=NUMBER (writes a report)
	SCENARIO='$(SCENARIO)' CRASH='$(CRASH)' FAULTS='$(FAULTS)' FIRST='$(FIRST)' SAMPLE='$(SAMPLE)' TRACE='$(TRACE)' WORKERS='$(WORKERS)' REPORT='$(if $(SCENARIO)$(SAMPLE),,docs/maintainers/reports/operator-crashes.md)' node scripts/operator-crashes.mjs

.PHONY: scenarios
scenarios: install node redis go python s3-servers ## run the scenarios of `make e2e` on the development cluster, without Docker
	$(JEST) --selectProjects scenarios -w 3

.PHONY: pages
pages: install node ## run the commands of the docs on the development cluster; needs kubectl, and helm for some
	PATH=$(E2E_PATH) $(JEST) --selectProjects $(or $(PAGES),$(error no kubectl in the PATH)) -w 3

test: install node ## check types and run the tests of every area (about 5 minutes on two cores)
	npx tsc --noEmit -p .
	npx tsc --noEmit -p src/console/page
	$(JEST) --selectProjects unit integration -w 2 $(SHORT) $(call report,test)

check: style long processes ## run what `make test` leaves out: lint, format, long tests, scenarios and the commands of the docs

.PHONY: style
style: install
	npx oxfmt --check .
	npx oxlint
	find .ci scripts examples test -name '*.sh' -o -path .ci/run | xargs -n 1 bash -n

.PHONY: long
long: install node ## run the long tests that only need CPU time: simulations, crash points, random histories
	$(JEST) --selectProjects unit -w 2 $(LONG) $(if $(TEST_MS_MAX),--testTimeout $(TEST_MS_MAX)) $(call report,long)

# These tests mostly wait, so three run at once on two cores.
.PHONY: processes
processes: install node chromium redis go python s3-servers release-tools ## run the long tests that start processes, the scenarios and the commands of the docs: EXCEPT=PATTERN
	$(if $(PAGES),,@echo 'skipping the commands of the docs, because kubectl is not in the PATH')
	PATH=$(E2E_PATH) $(JEST) --selectProjects integration scenarios $(PAGES) -w 3 \
	  --testPathPatterns '\.long\.test\.ts$$' test/scenarios/ test/pages/ $(if $(EXCEPT),--testPathIgnorePatterns '$(EXCEPT)') $(call report,processes)

.PHONY: release-tools
release-tools: go
	@scripts/release-tools.sh >/dev/null

.PHONY: release
release: install release-tools ## build all files of a release: VERSION=0.3.0; REGISTRY=HOST/PATH also pushes the image and the chart
	scripts/release.sh $(or $(VERSION),$(error VERSION= is missing)) $(or $(OUT),dist/release)

.PHONY: client-programs
client-programs: build go python
	@mkdir -p $(CLIENTS)/classes
	cd test/clients && go build -o $(CLIENTS)/go-redis go-redis.go
	cd test/clients && mvn -q -B dependency:copy-dependencies -DoutputDirectory=$(CLIENTS)/java
	javac -cp '$(CLIENTS)/java/*' -d $(CLIENTS)/classes test/clients/*.java
	@npx esbuild test/clients/run.ts test/clients/run-shards.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outdir=$(CLIENTS) --out-extension:.js=.mjs

client_arguments = dist/quorate.cjs "$$(scripts/python-redis.sh)" '$(CLIENTS)/java/*:$(CLIENTS)/classes' $(CLIENTS)/go-redis

.PHONY: clients
clients: client-programs ## test six Redis clients while leadership is transferred and the leader is killed: TIMES=10; needs Java and Maven (writes a report)
	TIMES=$(TIMES) ONLY=$(ONLY) node $(CLIENTS)/run.mjs $(client_arguments)

.PHONY: shard-clients
shard-clients: client-programs node redis ## test eight Redis clients, plain and in cluster mode, while slots move: ONLY=Jedis, MODE=cluster; needs Java and Maven (writes a report)
	ONLY='$(ONLY)' MODE='$(MODE)' node $(CLIENTS)/run-shards.mjs $(client_arguments)

# The commands run on the file system, so Node.js needs a thread for each that waits.
.PHONY: juicefs
juicefs: build node redis python ## keep the metadata and content of JuiceFS in Quorate: POSIX tests, speed, leader kills; needs root, FUSE and PJDFSTEST_SOURCE=FOLDER (writes a report): ONLY=rename,open
	@tools=$$(test/juicefs/tools.sh); UV_THREADPOOL_SIZE=32 ONLY='$(ONLY)' exec node test/juicefs/run.ts dist/quorate.cjs $$tools

.PHONY: etcd-suite
etcd-suite: build node go ## run Patroni, etcdctl and Kubernetes on the etcd API, and compare it with etcd; needs root (writes a report): ONLY=patroni,apiserver
	@npx esbuild test/etcd-suite/run.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outfile=node_modules/.cache/etcd-suite.mjs
	@tools=$$(test/etcd-suite/tools.sh); TMPDIR='$(or $(DISK),/var/tmp)' ONLY='$(ONLY)' TEST='$(TEST)' exec node node_modules/.cache/etcd-suite.mjs dist/quorate.cjs $$tools

.PHONY: s3
s3: build node go ## test the S3 API with real clients and suites, and measure it (writes a report): ONLY=clients,suites,memory,throughput; GIB=10; TEST=^PutObject
	@tools=$$(test/s3/tools.sh); servers=$$(scripts/s3-servers.sh); TMPDIR='$(or $(DISK),/var/tmp)' ONLY='$(ONLY)' GIB='$(GIB)' TEST='$(TEST)' \
	  exec node test/s3/run.ts dist/quorate.cjs $$tools $$servers

.PHONY: sidekiq
sidekiq:
	@command -v sidekiq >/dev/null || { \
	  echo 'installing ruby-sidekiq'; \
	  [ "$$(id -u)" = 0 ] || { echo 'install Ruby and Sidekiq first, or run this as root' >&2; exit 1; }; \
  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends ruby-sidekiq >/dev/null; }

.PHONY: apps
apps: build python sidekiq ## run BullMQ, Celery and other software for Redis while leaders are killed: ONLY=celery, TIMES=5, SERVER=redis; needs Java and Maven (writes a report)
	@mkdir -p $(APPS)/classes && cp -r test/apps/. $(APPS)
	cd $(APPS) && npm install --silent --no-audit --no-fund
	[ -d $(APPS)/python ] || python3 -m venv $(APPS)/python
	$(APPS)/python/bin/pip install --quiet --disable-pip-version-check --requirement test/apps/requirements.txt
	cd $(APPS) && mvn -q -B dependency:copy-dependencies -DoutputDirectory=$(APPS)/java
	javac -cp '$(APPS)/java/*' -d $(APPS)/classes test/apps/*.java
	@npx esbuild test/apps/run.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outfile=node_modules/.cache/apps.mjs
	TIMES='$(TIMES)' ONLY='$(ONLY)' node node_modules/.cache/apps.mjs dist/quorate.cjs $(APPS)

.PHONY: bench-keyspace
bench-keyspace: install node ## measure what a key costs in memory and time, and the longest pauses: KEYS=1000000
	node --expose-gc scripts/bench-keyspace.ts $(or $(KEYS),1000000)

.PHONY: bench-scale
bench-scale: build node ## measure a backup, a new member and a restart with much data: KEYS=10000000, CONNECTIONS=20
	@npx esbuild scripts/bench-scale*.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outdir=node_modules/.cache --out-extension:.js=.mjs
	@TMPDIR='$(or $(DISK),/var/tmp)' KEYS='$(KEYS)' exec node node_modules/.cache/bench-scale.mjs

.PHONY: bench-memory
bench-memory: build node redis ## measure the memory of members that are empty, and after a million writes
	@npx esbuild scripts/bench-memory.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outfile=node_modules/.cache/bench-memory.mjs
	@TMPDIR='$(or $(DISK),/var/tmp)' exec node node_modules/.cache/bench-memory.mjs

# The data needs a real disk, which /tmp often isn't.
.PHONY: bench
bench: build node redis go ## compare Quorate with Redis and etcd (writes a report): ROUNDS=1, QUICK=yes, ONLY='etcd;Quorate;64 KiB'
	@npx esbuild scripts/bench.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outfile=node_modules/.cache/bench.mjs
	@tools=$$(scripts/bench-tools.sh); TMPDIR='$(or $(DISK),/var/tmp)' ONLY='$(ONLY)' QUICK='$(QUICK)' ROUNDS='$(ROUNDS)' \
	  REPORT='$(if $(ONLY)$(QUICK),,docs/benchmarks.md)' exec node node_modules/.cache/bench.mjs $$tools

.PHONY: bench-protocols
bench-protocols: build node redis go ## compare the replication protocols (writes docs/how-it-works/protocols.md): ROUNDS=1, KILLS=20
	@npx esbuild scripts/bench-protocols.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outfile=node_modules/.cache/bench-protocols.mjs
	@tools=$$(scripts/bench-tools.sh); TMPDIR='$(or $(DISK),/var/tmp)' ROUNDS='$(ROUNDS)' KILLS='$(KILLS)' exec node node_modules/.cache/bench-protocols.mjs $$tools

.PHONY: bench-shards
bench-shards: build node ## measure the CPU time of a command with 1 and 8 shards, and the waits while slots move (writes a report)
	@npx esbuild scripts/bench-shards.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outfile=node_modules/.cache/bench-shards.mjs
	@TMPDIR='$(or $(DISK),/var/tmp)' exec node node_modules/.cache/bench-shards.mjs

.PHONY: bench-operator
bench-operator: install ## measure one operator with many clusters: CLUSTERS=500 (writes a report)
	@mkdir -p node_modules/.cache
	@npx esbuild scripts/bench-operator.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outfile=node_modules/.cache/bench-operator.mjs
	node --expose-gc node_modules/.cache/bench-operator.mjs $(or $(CLUSTERS),500) docs/maintainers/reports/bench-operator.md

.PHONY: bench-growth
bench-growth: install node ## measure the operator with more and more shards, and the loss of a zone: SIZES=1,10,100,1000,500x1 (writes a report)
	@npx esbuild scripts/bench-growth.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outfile=node_modules/.cache/bench-growth.mjs
	node --expose-gc --max-old-space-size=4096 node_modules/.cache/bench-growth.mjs $(SIZES)

.PHONY: porcupine
porcupine: install go ## compare our linearizability checker with porcupine: HISTORIES=1000 FIRST=1
	@mkdir -p node_modules/.cache
	@npx esbuild scripts/porcupine.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outfile=node_modules/.cache/porcupine.mjs
	node node_modules/.cache/porcupine.mjs $(or $(HISTORIES),1000) $(or $(FIRST),1)

e2e-up: install ## create a kind cluster with three workers and load the images
	test/e2e/kind/up.sh $(CLUSTER) 3
	CLUSTER=$(CLUSTER) test/e2e/kind/images.sh both

e2e-load-second-build: ## rebuild and load the image of version 0.4.0, which tests use for upgrades
	CLUSTER=$(CLUSTER) test/e2e/kind/images.sh second

# Helm installs the CRD before the first test, so the tests of its validation rules check the CRD that users get.
e2e-run: install node redis go python ## run the e2e tests on the cluster of `make e2e-up`, or on the one in KUBECONFIG: E2E_TIER=e2e-features, FILES=interfaces
	$(if $(KUBECONFIG),$(if $(E2E_IMAGE_LOAD),test/e2e/kind/images.sh both))
	KUBECONFIG=$(E2E_KUBECONFIG) PATH=$(E2E_PATH) helm upgrade --install quorate charts/quorate --namespace quorate-system --create-namespace --wait --timeout 3m >/dev/null
	@# If an image was reloaded under the same name, the operator uses it only after a restart.
	KUBECONFIG=$(E2E_KUBECONFIG) PATH=$(E2E_PATH) kubectl --namespace quorate-system rollout restart deployment/quorate >/dev/null
	KUBECONFIG=$(E2E_KUBECONFIG) PATH=$(E2E_PATH) kubectl --namespace quorate-system rollout status deployment/quorate --timeout=3m >/dev/null
	KUBECONFIG=$(E2E_KUBECONFIG) PATH=$(E2E_PATH) $(JEST) --selectProjects $(E2E_TIER) $(if $(FILES),--testPathPatterns '$(FILES)') --runInBand $(call report,$(E2E_TIER))
	$(if $(KUBECONFIG),,$(golden_coverage))

# Fails if the cluster's audit log has calls of the operator, kubectl, the plugin or Helm that test/golden doesn't cover.
define golden_coverage
@mkdir -p node_modules/.cache
@npx esbuild scripts/golden-coverage.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outfile=node_modules/.cache/golden-coverage.mjs
docker exec $(CLUSTER)-control-plane cat /var/log/kubernetes/audit.log | TIER=$(E2E_TIER) node node_modules/.cache/golden-coverage.mjs
endef

e2e-record: ## run `make e2e` and record the answers of the API server (test/golden)
	GOLDEN=record $(MAKE) --no-print-directory e2e

endurance: e2e-up ## restart, kill and scale clusters on kind under load for about an hour (writes a report)
	KUBECONFIG=$(E2E_KUBECONFIG) PATH=$(E2E_PATH) ENDURANCE_REPORT=docs/maintainers/reports/endurance.md $(JEST) --selectProjects endurance --runInBand

.PHONY: failover
failover: build ## measure how long writes stop when the leader fails: ROUNDS=100 IDLE_SECONDS=120 (writes a report)
	@mkdir -p node_modules/.cache
	@npx esbuild scripts/failover.ts --bundle --platform=node --format=esm --packages=external --log-level=warning --outfile=node_modules/.cache/failover.mjs
	ROUNDS='$(ROUNDS)' IDLE_SECONDS='$(IDLE_SECONDS)' ONLY='$(ONLY)' REPORT='$(if $(ONLY),,docs/maintainers/reports/failover.md)' node node_modules/.cache/failover.mjs

e2e-down: ## remove the kind cluster
	test/e2e/kind/down.sh $(CLUSTER)

ifdef KUBECONFIG
e2e: e2e-run
else
e2e: install ## create a kind cluster, run the e2e tests and remove it; with KUBECONFIG, run the tests on that cluster
	@trap '$(MAKE) --no-print-directory e2e-down' EXIT; \
	FRESH=yes $(MAKE) --no-print-directory e2e-up && $(MAKE) --no-print-directory e2e-run
endif

e2e-features: ## run the e2e tests of single features, which are not part of CI (writes a report)
	@mkdir -p $(features_reports)
	@status=0; $(MAKE) --no-print-directory e2e E2E_TIER=e2e-features REPORTS=$(features_reports) || status=$$?; \
	node scripts/features-report.mjs $(features_reports)/e2e-features.json; exit $$status

run: build ## start Kubernetes, the operator and three members on this machine, with a live view: ARGS=--help lists the options
	node dist/quorate-dev.cjs $(ARGS)

.PHONY: bench-run
bench-run: ## measure the time from a fresh clone to a ready cluster with `make run` (writes a report)
	node scripts/fresh-run.mjs

run-kind: install ## create a kind cluster with the operator and three members, and print what to try next
	test/e2e/kind/up.sh $(CLUSTER) 3
	CLUSTER=$(CLUSTER) test/e2e/kind/images.sh first
	KUBECONFIG=$(E2E_KUBECONFIG) PATH=$(E2E_PATH) scripts/session.sh
