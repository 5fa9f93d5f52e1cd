# This workflow has been checked with actionlint, but has not run on GitHub. CONTRIBUTING.md lists its settings.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      GM_REGISTRY: ${{ vars.GM_REGISTRY }}
      GM_LICENSE: ${{ vars.GM_LICENSE }}
      GM_MAINTAINER: ${{ vars.GM_MAINTAINER }}
      GM_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
      GM_RELEASE_URL: ${{ github.server_url }}/${{ github.repository }}/releases/download/${{ github.ref_name }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: docker login "${GM_REGISTRY%%/*}" --username "$USER_NAME" --password-stdin <<<"$PASSWORD"
        env:
          USER_NAME: ${{ secrets.REGISTRY_USER }}
          PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
      - run: ./gm release "$GITHUB_REF_NAME" --yes
      - run: gh release create "$GITHUB_REF_NAME" target/packages/* --draft --verify-tag --notes "See CHANGELOG.md."
        env:
          GH_TOKEN: ${{ github.token }}
