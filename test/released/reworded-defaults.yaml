# Defaults that `--help` now describes in other words: the flag with the released words, and today's
# words. Add a row only if a command line that worked still does the same.
# A row looks like `--port a free one: any free port`, and may begin with a command to hold only there.
