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
  test:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: standard
            run: scripts/test.sh ${{ github.event_name == 'schedule' && '--all' || '' }}
          - { name: faults, run: scripts/test.sh --faults }
          - { name: interop, run: scripts/test.sh --interop }
          - { name: system, run: scripts/test.sh --system }
          - { name: remoting, run: scripts/test.sh --remoting }
          - { name: chart, run: scripts/test.sh --chart }
          - { name: packages, run: scripts/test.sh --packages }
          # Builds as a user does, because analyzers differ between SDKs.
          - { name: oldest-sdk, run: STRICT_BUILD=0 scripts/test.sh, sdk: 10.0.100 }
    steps:
      - uses: actions/checkout@v5
        with:
          # That tier builds an earlier release.
          fetch-depth: ${{ matrix.name == 'remoting' && '0' || '1' }}
      - if: matrix.sdk
        name: Hide the runner's newer SDKs
        run: echo "DOTNET_INSTALL_DIR=$RUNNER_TEMP/dotnet" >>"$GITHUB_ENV"
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: ${{ matrix.sdk || '10.0.x' }}
      - run: ${{ matrix.run }}
      - if: failure()
        name: Make the logs of tests that ran as root readable
        run: sudo chown -R "$USER" TestResults
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: TestResults-${{ matrix.name }}
          path: TestResults
