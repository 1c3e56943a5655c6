# `make help` lists the commands. `make run` and `make test` need only Node.js, npm and make, and install everything else.
SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory
# Every target is a command, except the file that `install` creates.
.PHONY: $(shell sed -nE 's/^([a-z0-9][a-z0-9 -]*):.*/\1/p' Makefile scripts/make/*.mk)

# Some systems set NAME to the name of the host.
ifeq ($(origin NAME),environment)
NAME :=
endif
CLUSTER ?= quorate-e2e
CACHE ?= $(or $(KIND_NODE_CACHE),$(HOME)/.cache/kind-node)
# Uses the cluster in KUBECONFIG if it is set, otherwise the kind cluster of `make e2e-up`.
E2E_PATH = $(CACHE)/bin:$(PATH)
ON_CLUSTER = KUBECONFIG=$(or $(KUBECONFIG),$(CACHE)/$(CLUSTER).kubeconfig) PATH='$(E2E_PATH)'
# The project of jest.config.js that `make e2e` runs.
E2E_TIER ?= e2e
# The tests start the program hundreds of times, and V8's cache of compiled code saves a third of each start.
JEST := NODE_COMPILE_CACHE=$(CURDIR)/node_modules/.cache/v8 NODE_OPTIONS='--experimental-vm-modules --disable-warning=ExperimentalWarning $(TEST_NODE_OPTIONS)' node node_modules/jest/bin/jest.js \
  --reporters=./scripts/jest-progress.mjs --reporters=summary
# REPORTS=FOLDER collects Jest's reports as JSON.
report = $(if $(REPORTS),--json --outputFile=$(REPORTS)/$(1).json)
# SHARD=2/4 runs the second quarter of the long files.
shard = $(if $(SHARD),--shard=$(SHARD))
LONG := '\.long\.test\.ts$$'
# The pages of the docs need kubectl, and some need helm. Skip what this machine can't run.
found = $(shell PATH='$(E2E_PATH)' command -v $(1))
PAGES = $(if $(call found,kubectl),pages $(if $(call found,helm),,--testPathIgnorePatterns test/docs/pages/helm))

# Tests and tools use the Node.js release of the image, no matter which one is installed on this machine.
NODE_VERSION := $(shell sed -n 's/^ARG NODE_IMAGE=node:\(.*\)-slim$$/\1/p' Dockerfile)
test only generate evidence evidence-docs sim mutants bench suite long processes scenarios pages coverage e2e-run: export PATH := $(CURDIR)/.cache/node-$(NODE_VERSION)/node_modules/.bin:$(PATH)

# Commands

help: ## list these commands
	@awk -F':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-10s %s\n", $$1, $$2 }' Makefile

serve: build ## start one durable member on port 6379, without Kubernetes: ARGS=--help
	@exec node dist/quorate.cjs serve $(ARGS)

run: build ## start Kubernetes, the operator and three members on this machine: ARGS=--help
	node dist/quorate-dev.cjs $(ARGS)

run-kind: install ## create a kind cluster with the operator and three members
	test/e2e/kind/up.sh $(CLUSTER) 3
	CLUSTER=$(CLUSTER) test/e2e/kind/images.sh first
	$(ON_CLUSTER) test/e2e/kind/session.sh

build: install ## bundle dist/quorate.cjs and dist/quorate-dev.cjs
	node scripts/build.mjs

test: node types ## check the types and run the quick tests of every area
	WORKER_HEAP_MAX=600MiB $(JEST) --selectProjects unit integration -w 2 --testPathIgnorePatterns $(LONG) $(call report,test)

only: install node ## run some tests, including long ones: FILES=test/unit/replication/log TEST='words of a title'
	$(JEST) --selectProjects unit integration scenarios pages -w 1 --testPathPatterns '$(or $(FILES),$(error FILES= is missing))' \
	  $(if $(TEST),--testNamePattern '$(TEST)') $(call report,only)

check: style long processes ## run what `make test` leaves out: the linter, long tests and the commands of the docs

ifdef KUBECONFIG
e2e: e2e-run
else
e2e: install ## run the tests on a new kind cluster, or on the one in KUBECONFIG: FILES=backups
	@trap '$(MAKE) e2e-down' EXIT; FRESH=yes $(MAKE) e2e-up && $(MAKE) e2e-run
endif

format: install ## format the sources
	npx oxfmt .

generate: install node ## update the CRDs, the manifests, the reference pages and the transcripts
	node scripts/generate.ts
	node scripts/chart-manifests.mjs
	node scripts/record-transcripts.ts

evidence: install node ## rerun what the docs publish; resumes if interrupted. PART=list also shows the nightly parts
	@exec node test/evidence/main.ts

evidence-docs: install node ## put the results of `make evidence` into the docs
	node test/evidence/publish.ts
	node scripts/generate.ts

sim: install node $(if $(filter porcupine,$(NAME)),go) ## simulate faults: NAME=store|shards|volumes|pairs|corpus|operator|porcupine SEEDS=20 FIRST=1 TRACE=yes
	@exec node test/simulation/runner/main.ts $(or $(NAME),store)

mutants: install node ## plant known bugs and check that the tests find them: NAME=store|operator ONLY=M03
	@exec node test/mutants/runner/main.ts $(or $(NAME),store)

# What each benchmark and each suite needs. Their data needs a real disk, which /tmp often isn't.
bench.speed = build go
bench.slow-disk = $(bench.speed) slow-disks
bench.zones = $(bench.slow-disk)
bench.memory = build redis
bench.shards = build
bench.failover = build $(if $(findstring losses,$(ONLY)),go)
suite.large-copies = build slow-disks
suite.full-volumes = build file-systems
suite.many-keys = build redis
suite.redis = build tcl
suite.release = release-tools
suite.bullmq = build redis
suite.apps = build python sidekiq maven
suite.clients = build go redis maven
suite.juicefs = build redis
suite.etcd = build go
suite.clouds = go redis
suite.s3 = build go python
bench suite: export TMPDIR := $(or $(DISK),/var/tmp)

bench: install node $(bench.$(or $(NAME),speed)) ## compare with Valkey and etcd, or run another benchmark: NAME=list
	@exec node --expose-gc --max-old-space-size=4096 test/bench/run.ts $(or $(NAME),speed)

# JuiceFS is used through the file system, so Node.js needs a thread for each call that waits.
suite: install node $(suite.$(NAME)) ## run other projects' tests and clients: NAME=list
	@$(if $(filter juicefs,$(NAME)),UV_THREADPOOL_SIZE=32) exec node test/suites/run.ts $(or $(NAME),list)

release: install release-tools ## build the files of a release: VERSION=0.7.0; REGISTRY=HOST/PATH also pushes them
	scripts/release.sh $(or $(VERSION),$(error VERSION= is missing)) $(or $(OUT),dist/release)

# Steps of `make test` and `make check`. PATHS='FILE …' limits `long` and `processes` to these test files.

types: install
	npx tsc --noEmit -p .
	npx tsc --noEmit -p src/tools/console/page

lint: install
	npx oxlint

# Asks the registry about all packages, because those in the bundles are devDependencies, too.
advisories:
	npm audit

style: lint
	npx oxfmt --check .
	find .ci scripts examples test -name '*.sh' -o -path .ci/run | xargs -n 1 bash -n

# The long tests that only need CPU time: simulations, crash points and random histories.
long: install node
	$(JEST) --selectProjects unit -w 2 $(if $(PATHS),--runTestsByPath $(PATHS),--testPathPatterns $(LONG)) \
	  $(if $(TEST_MS_MAX),--testTimeout $(TEST_MS_MAX)) $(shard) $(call report,long)

# $(call needed,FILE,TOOL) is the tool, unless PATHS leaves out this file.
needed = $(if $(findstring $(1),$(or $(PATHS),$(1))),$(2))

# The long tests that start processes. They often wait, so three run at once on two cores.
processes: install node redis newer-servers go python s3-servers $(call needed,console/browser,chromium) $(call needed,/release.long,release-tools) \
  $(call needed,/file-systems.long,file-systems)
	$(if $(PAGES),,@echo 'skipping the commands of the docs, because kubectl is not in the PATH')
	PATH='$(E2E_PATH)' $(JEST) --selectProjects integration scenarios $(PAGES) -w 3 \
	  $(if $(PATHS),--runTestsByPath $(PATHS),--testPathPatterns $(LONG) test/scenarios/ test/docs/pages/) \
	  $(if $(EXCEPT),--testPathIgnorePatterns '$(EXCEPT)') $(shard) $(call report,processes)

# The scenarios of `make e2e` on the development cluster, without Docker.
scenarios: install node redis go python s3-servers
	$(JEST) --selectProjects scenarios -w 3

pages: install node
	PATH='$(E2E_PATH)' $(JEST) --selectProjects $(or $(PAGES),$(error no kubectl in the PATH)) -w 3

# Only these folders' own tests count: the simulator reaches many branches by chance.
coverage: install node
	$(JEST) --selectProjects unit -w 2 --testPathPatterns 'test/unit/(replication/consensus|replication/log|hostile|backup/recovery)/|test/transcripts/' \
	  --coverage --coverageReporters text json-summary --collectCoverageFrom 'src/replication/consensus/**/*.ts' --collectCoverageFrom 'src/replication/log/**/*.ts' \
	  --coverageThreshold '{"./src/replication/consensus/":{"branches":95},"./src/replication/log/":{"branches":95}}'

# Saves all pages of the web console in .cache/screenshots, and updates those in the docs.
screenshots: chromium
	SCREENSHOTS=.cache/screenshots $(MAKE) only FILES=test/integration/console
	cp .cache/screenshots/console-{overview-light,gaps-dark}.png docs/guides/

# Steps of `make e2e`

e2e-up: install
	test/e2e/kind/up.sh $(CLUSTER) 3
	CLUSTER=$(CLUSTER) test/e2e/kind/images.sh both

# Rebuilds and loads the image of the next version, which tests use for upgrades.
e2e-load-second-build:
	CLUSTER=$(CLUSTER) test/e2e/kind/images.sh second

# Helm installs the CRD before the first test, so the tests of its validation rules check the CRD that users get. If an image was reloaded
# under the same name, the operator uses it only after a restart. The last step fails if the audit log has calls that test/golden lacks.
e2e-run: install node redis go python
	$(if $(KUBECONFIG),$(if $(E2E_IMAGE_LOAD),test/e2e/kind/images.sh both))
	$(ON_CLUSTER) helm upgrade --install quorate charts/quorate --namespace quorate-system --create-namespace --wait --timeout 3m >/dev/null
	$(ON_CLUSTER) kubectl --namespace quorate-system rollout restart deployment/quorate >/dev/null
	$(ON_CLUSTER) kubectl --namespace quorate-system rollout status deployment/quorate --timeout=3m >/dev/null
	$(ON_CLUSTER) $(JEST) --selectProjects $(E2E_TIER) $(if $(FILES),--testPathPatterns '$(FILES)') --runInBand $(call report,$(E2E_TIER))
	$(if $(KUBECONFIG)$(filter endurance soak large-data,$(E2E_TIER)),,\
	  docker exec $(CLUSTER)-control-plane cat /var/log/kubernetes/audit.log | TIER=$(E2E_TIER) node test/e2e/golden-coverage.ts)

# Records the answers of the API server in test/golden.
e2e-record:
	GOLDEN=record $(MAKE) e2e

e2e-down:
	test/e2e/kind/down.sh $(CLUSTER)

include scripts/make/tools.mk
