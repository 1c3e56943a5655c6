# The names of these commands in releases 0.1.0 and 0.2.0

crd manifests transcripts: generate
sim-shards sim-pairs corpus porcupine: ; @$(MAKE) sim NAME=$(@:sim-%=%)
operator-crashes: ; @$(MAKE) sim NAME=operator
operator-mutants: ; @$(MAKE) mutants NAME=operator
bench-protocols bench-shards bench-scale bench-memory bench-keyspace bench-operator bench-growth failover: ; @$(MAKE) bench NAME=$(@:bench-%=%)
redis-suite bullmq-suite etcd-suite apps clients shard-clients juicefs s3 endurance: ; @$(MAKE) suite NAME=$(@:%-suite=%)
e2e-features: ; @$(MAKE) suite NAME=features
unit integration: ; @$(MAKE) only FILES=test/$@/
bench-run: ; time $(MAKE) run ARGS=--once
bench-stages: ; @$(MAKE) bench NAME=keyspace
lua client-programs: build
