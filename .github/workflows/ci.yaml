# This workflow has been checked with actionlint, but has not run on GitHub.
name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          # the tests build earlier releases
          fetch-depth: 0
          persist-credentials: false
      # The tests need root, Debian 12's packages, and a Docker engine of their own. In a cgroup namespace, that engine
      # could not pass the memory controller on, because the namespace's root would have processes.
      - run: >-
          docker run --rm --init --privileged --cgroupns=host --volume /var/lib/docker --volume "$PWD:/source:ro" debian:12 sh -c
          'apt-get update -qq && apt-get install -qqy git curl ca-certificates && cp -r /source /build && /build/.ci/run'
  k3s:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      GM_KUBERNETES_IMAGE: rancher/k3s:v1.34.3-k3s1
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: ./gm test MissionIT
      - run: ./gm kube up
      - run: .gm/bin/kubectl --kubeconfig=.gm/kubeconfig get gmc --all-namespaces
      - run: ./gm kube down
  kind:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: kind create cluster --wait 5m
      - run: ./gm kube install
      - run: kubectl apply -f deploy/samples/cluster.yaml -f deploy/samples/deployment.yaml
      - run: kubectl wait --for=create group/payments --timeout=5m
      - run: kubectl wait --for=jsonpath='{.status.pods}'=5/5 group/payments --timeout=5m
