# Three members on one machine. Build the image as the Dockerfile says. Then type in ../deploy:
#
#   mkdir -m 700 secrets
#   hearsay secret > secrets/hearsay
#   chmod 644 secrets/hearsay
#   docker compose up --detach --wait
#   docker compose exec web hearsay members
#
# Compose mounts the secret's file with its owner and mode unchanged. The mode 644 lets the
# container's user read the file, and the folder's mode keeps other users of this machine out.
# To replace the secret, change the file in place. The containers do not notice an editor that
# replaces the file.
services:
  # Docker resolves the name "web" to all replicas. The image's command connects to web:7000.
  web:
    image: hearsay
    pull_policy: never
    deploy:
      replicas: 3
    restart: unless-stopped
    # A member takes up to 20 seconds to hand its messages and maps over.
    stop_grace_period: 30s
    # An init process collects the processes that handlers leave behind.
    init: true
    read_only: true
    # The control socket, which "hearsay members" uses, and the files for handlers are in /tmp.
    tmpfs: [/tmp]
    cap_drop: [ALL]
    secrets: [hearsay]
    healthcheck:
      # The image has no curl.
      test:
        - CMD
        - node
        - --eval
        - fetch('http://127.0.0.1:7100/readyz').then(({ ok }) => process.exit(Number(!ok)))
      interval: 10s

secrets:
  hearsay:
    file: secrets/hearsay
