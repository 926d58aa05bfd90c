name: Set up the build
description: Installs what .ci/run expects to find on Debian. That script installs the remaining tools.
runs:
  using: composite
  steps:
    - name: Install the JDK and Maven
      shell: bash
      run: |
        apt-get install -y -qq --no-install-recommends openjdk-17-jdk-headless maven bzip2 curl procps python3 zstd
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
        generate-run-shell: false
    # Maven uses root's home directory, whatever the runner sets HOME to.
    - uses: actions/cache@v4
      with:
        path: /root/.m2/repository
        key: maven-${{ hashFiles('**/pom.xml') }}
        restore-keys: maven-
