# Grades a class in 4 parts, and puts them together. Copy this file to .github/workflows in a private
# repository with this project and the submissions in the folder `class`. Commit course.yaml and the
# stages that it names too. The runner has Python, GCC and Java 17 or later.
name: Grade the class
on: workflow_dispatch
permissions:
  contents: read
jobs:
  grade:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci && npm run build
      # Since 24.04, Ubuntu restricts the namespaces that keep submissions off the network.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      # Exit code 1 says that some submissions have no grade, so the part is complete.
      - run: npx --no-install lab grade-all class --rubric course.yaml --shard ${{ matrix.part }}/4 || [ $? = 1 ]
      # An artifact cannot have all file names that students use, but an archive can.
      - run: tar -czf part-${{ matrix.part }}.tgz runs/class-class-${{ matrix.part }}-of-4
      - uses: actions/upload-artifact@v7
        with:
          name: part-${{ matrix.part }}
          path: part-${{ matrix.part }}.tgz
  merge:
    needs: grade
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci && npm run build
      - uses: actions/download-artifact@v8
        with: { pattern: part-*, merge-multiple: true }
      - run: for part in part-*.tgz; do tar -xzf "$part"; done
      - run: npx --no-install lab merge runs/class-class-*-of-4 || [ $? = 1 ]
      - run: tar -czf marks.tgz runs/class-class
      - uses: actions/upload-artifact@v7
        with: { name: marks, path: marks.tgz }
