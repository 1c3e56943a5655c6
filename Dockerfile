# Operator and storage node in one image: `operator` or `node` is the argument, and `serve` the default. Built with `docker build .`. NODE_IMAGE can be any image with
# Node.js >= 26, npm (used by the build stage only) and a user with id 1000. The release named here is also the one that `make test` and
# `make check` run on, and the one in the images of the e2e tests.
ARG NODE_IMAGE=node:26.15.1-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /build
COPY package.json package-lock.json .npmrc ./
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY tsconfig.json LICENSE NOTICE ./
COPY scripts scripts
COPY src src
COPY docs docs
COPY charts/quorate/README.md charts/quorate/
# These come last, so that builds of another version reuse the layers above.
ARG VERSION=
ARG FEATURE_LEVEL=
RUN VERSION=${VERSION} FEATURE_LEVEL=${FEATURE_LEVEL} node scripts/build.mjs

FROM ${NODE_IMAGE}
# Package managers install code, which a running member never does.
RUN rm -rf /usr/local/lib/node_modules /opt /usr/local/bin/npm /usr/local/bin/npx /usr/local/bin/corepack /usr/local/bin/yarn /usr/local/bin/yarnpkg
ENV NODE_ENV=production
# Kubernetes needs a moment to notice that a pod is stopping. Without this delay, clients that connect meanwhile would be refused.
ENV QUORATE_STOP_DELAY_MS=2000
# MALLOC_TUNABLES in src/api/sizing.ts.
ENV GLIBC_TUNABLES=glibc.malloc.mmap_threshold=131072:glibc.malloc.trim_threshold=8388608
ENV QUORATE_SERVE_BIND=0.0.0.0
ENV QUORATE_SERVE_DIR=/data
RUN install -d -o 1000 -g 1000 /data
WORKDIR /app
COPY --from=build /build/LICENSE /build/NOTICE /build/dist/THIRD-PARTY-NOTICES /build/dist/quorate.cjs ./
USER 1000:1000
EXPOSE 6379 7946 8080
ENTRYPOINT ["node", "/app/quorate.cjs"]
CMD ["serve"]
