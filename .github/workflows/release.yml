# Keep all logic in scripts. The tests in tests/EndToEnd/Server.Tests/Packaging read this file and run its steps.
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

defaults:
  run:
    shell: bash

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: scripts/test.sh --standard --extended

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - if: github.ref_type == 'tag'
        run: scripts/dev/check-tag.sh "$GITHUB_REF_NAME"
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: scripts/release.sh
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
        include:
          - { system: linux-x64, runner: ubuntu-24.04 }
          - { system: linux-x64-portable, runner: ubuntu-24.04 }
          - { system: linux-arm64, runner: ubuntu-24.04-arm }
          - { system: linux-arm64-portable, runner: ubuntu-24.04-arm }
          - { system: linux-musl-x64, runner: ubuntu-24.04 }
          - { system: win-x64, runner: windows-latest }
          - { system: osx-arm64, runner: macos-latest }
          - { system: osx-x64, runner: macos-15-intel }
    env:
      SYSTEM: ${{ matrix.system }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release
      - run: scripts/dev/check-system.sh release "$SYSTEM"

  publish:
    if: github.event_name == 'push'
    needs: [test, install]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    env:
      GH_REPO: ${{ github.repository }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: release
      - run: scripts/dev/publish-release.sh release "$GITHUB_REF_NAME"
