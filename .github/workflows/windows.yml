name: Windows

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
    runs-on: windows-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: ./scripts/test.ps1 --standard --extended
      - name: Run the module's specs in Windows PowerShell 5.1
        if: ${{ !cancelled() }}
        shell: powershell
        run: |
          $env:TEST_NODE_LOGS = (New-Item -ItemType Directory -Force TestResults/Pester-5.1).FullName
          ./scripts/dev/test-module.ps1 -NoBuild -ResultPath TestResults/Pester-5.1.xml
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: TestResults
          path: TestResults
