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
          # the tests build earlier releases, and choose the long classes by the history
          fetch-depth: 0
          persist-credentials: false
      # The tests need root, Debian 12's packages, and a Docker engine of their own.
      - run: >-
          docker run --rm --init --privileged --volume /var/lib/docker --volume "$PWD:/source:ro" debian:12 sh -c
          'apt-get update -qq && apt-get install -qqy git curl ca-certificates && cp -r /source /build && /build/.ci/run'
