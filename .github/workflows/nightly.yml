name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    # The checks create network namespaces and loop devices.
    container:
      image: debian:12
      options: --init --shm-size 1g --privileged
    timeout-minutes: 340
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: checks
            command: scripts/check --small --timeout 60
          - name: simulation
            command: scripts/simulate --minutes 60 --first-seed "${GITHUB_RUN_NUMBER}00000"
          - name: release
            command: scripts/release
    steps:
      # Without git, the checkout would be a plain archive.
      - name: Install git
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # The check `upgrade` builds the earlier releases.
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - name: Install the tools of the checks
        run: apt-get install -y -qq --no-install-recommends buildah e2fsprogs iproute2 mmdebstrap openssl
      - run: .ci/run ${{ matrix.command }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.name }}
          path: |
            tests-distributed/target/checks
            **/target/simulation
