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

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - if: github.event_name != 'schedule'
        run: .ci/run
      - if: github.event_name == 'schedule'
        run: scripts/test.sh --all
      - if: failure()
        name: Make the logs of tests that ran as root readable
        run: sudo chown -R "$USER" TestResults
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: TestResults
          path: TestResults
