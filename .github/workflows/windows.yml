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
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 10.0.x
      - run: ./scripts/test.ps1 --standard --extended
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: TestResults
          path: TestResults
