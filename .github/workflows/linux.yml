name: Linux

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
  schedule:
    - cron: '17 3 * * 1'

permissions:
  contents: read

env:
  STRICT_BUILD: 1

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: .ci/run
      - if: failure()
        name: Make the logs of tests that ran as root readable
        run: sudo chown -R "$USER" TestResults
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: TestResults-ci
          path: TestResults

  oldest-sdk:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - name: Hide the runner's newer SDKs
        run: echo "DOTNET_INSTALL_DIR=$RUNNER_TEMP/dotnet" >>"$GITHUB_ENV"
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.100
      # Builds as a user does, because analyzers differ between SDKs.
      - run: STRICT_BUILD=0 scripts/test.sh --standard --extended

  all:
    name: ${{ matrix.tier }}
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        tier: [standard, slow, tools, root, builds]
    env:
      TEST_SEED: ${{ github.run_number }}
    steps:
      - uses: actions/checkout@v5
        with:
          # Upgrade tests build earlier releases.
          fetch-depth: 0
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: scripts/test.sh --${{ matrix.tier }}
      - if: failure()
        name: Make the logs of tests that ran as root readable
        run: sudo chown -R "$USER" TestResults
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: TestResults-${{ matrix.tier }}
          path: TestResults
