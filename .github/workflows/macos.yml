name: macOS

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

env:
  STRICT_BUILD: 1

jobs:
  test:
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: scripts/test.sh --standard --extended
      - name: Quick start
        run: |
          scripts/run-node.sh &
          trap 'kill $!' EXIT
          curl -fsS --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:2379/health
          artifacts/kvnode/kvctl put greeting hello
          artifacts/kvnode/kvctl get greeting | grep hello
          pwsh -Command 'Import-Module ./artifacts/Kv/Kv.psd1; Connect-KvCluster | Out-Null; (Get-KvKey greeting).Value' | grep hello
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: TestResults
          path: TestResults
