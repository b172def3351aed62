name: Windows

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    runs-on: windows-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: dotnet build Mixed.sln -c Release
      # Most other suites depend on Linux.
      - run: dotnet test tests/Core.FSharp.Tests -c Release --no-build
      - run: dotnet test tests/Checking.Tests -c Release --no-build
      - run: ./scripts/build.ps1
      - name: Quick start
        run: |
          $PSNativeCommandUseErrorActionPreference = $true
          $node = Start-Process pwsh -ArgumentList '-File', 'scripts/run-node.ps1' -NoNewWindow -PassThru
          try {
              curl.exe -fsS --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:2379/health
              ./artifacts/kvnode/kvctl put greeting hello
              Import-Module ./artifacts/Kv/Kv.psd1
              Connect-KvCluster
              if ((Get-KvKey greeting).Value -ne 'hello') { throw 'The module did not read the value that kvctl wrote.' }
          }
          finally { $node.Kill($true) }
