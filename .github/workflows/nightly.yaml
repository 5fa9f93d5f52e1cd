# This workflow has been checked with actionlint, but has not run on GitHub.
name: Nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  long:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v5
        with:
          # the tests build earlier releases
          fetch-depth: 0
          persist-credentials: false
      # ci.yaml explains this container
      - run: >-
          docker run --rm --init --privileged --cgroupns=host --volume /var/lib/docker --volume "$PWD:/source:ro" --env CI=true debian:12 sh -c
          'apt-get update -qq && apt-get install -qqy git curl ca-certificates && cp -r /source /build &&
          /build/gm test --tools && /build/gm test --long ${{ matrix.part }}/8'
  adversary:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: ./gm soak adversary --minutes 60
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: adversary
          path: target/gm/adversary
