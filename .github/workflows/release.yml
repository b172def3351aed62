name: Release

on:
  push:
    tags: ['v*']
  # Builds and checks a release without publishing it.
  workflow_dispatch:

permissions:
  contents: read

env:
  STRICT_BUILD: 1
  TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: scripts/test.sh

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: scripts/release.sh ${TAG:+--tag "$TAG"}
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: artifacts/release
          if-no-files-found: error

  install:
    name: install ${{ matrix.system }}
    needs: build
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        # The containers have no .NET, and AlmaLinux 8 has glibc 2.28.
        include:
          - { system: linux-x64, runner: ubuntu-24.04, container: 'almalinux:8', setup: dnf install -y tar gzip }
          - { system: linux-x64-portable, runner: ubuntu-24.04, container: 'almalinux:8', setup: dnf install -y tar gzip }
          - { system: linux-arm64, runner: ubuntu-24.04-arm, container: 'almalinux:8', setup: dnf install -y tar gzip }
          - { system: linux-arm64-portable, runner: ubuntu-24.04-arm, container: 'almalinux:8', setup: dnf install -y tar gzip }
          - { system: linux-musl-x64, runner: ubuntu-24.04, container: 'alpine:3', setup: apk add libstdc++ libssl3 }
          - { system: win-x64, runner: windows-latest }
          - { system: osx-arm64, runner: macos-latest }
          - { system: osx-x64, runner: macos-15-intel }
    env:
      CHECK: scripts/dev/check-archive.sh release/kvnode-*-${{ matrix.system }}.*
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release
      - if: matrix.container
        run: docker run --rm -v "$PWD:/kv:ro" -w /kv ${{ matrix.container }} sh -c "${{ matrix.setup }} && $CHECK"
      - if: ${{ !matrix.container }}
        run: sh -c "$CHECK"

  publish:
    if: github.event_name == 'push'
    needs: [test, install]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release
      - name: Attach the files to the release
        run: |
          # The release already exists if the tag was created on its web page.
          if gh release view "$TAG" >/dev/null 2>&1; then
            gh release upload "$TAG" release/* --clobber
          else
            awk '/^## / { section++; next } section == 1' CHANGELOG.md |
              gh release create "$TAG" release/* --verify-tag --title "Kv ${TAG#v}" --notes-file -
          fi
