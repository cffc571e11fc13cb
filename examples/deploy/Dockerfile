# An image with the hearsay command. Hearsay is not in the npm registry, so the image installs the
# archive. In a clone of Hearsay, type:
#
#   cp -r examples/deploy ../deploy
#   npm pack --pack-destination ../deploy
#   docker build --tag hearsay ../deploy
FROM node:26-slim

COPY hearsay-*.tgz /tmp/
# The only peer dependency is Node's type declarations, which the image does not need.
RUN npm install --global --legacy-peer-deps --ignore-scripts /tmp/hearsay-*.tgz

# This is the user "node". Kubernetes needs the number to verify that the user is not root.
# The file system can be read-only, if /tmp is writable.
USER 1000:1000
EXPOSE 7000 7100

# In this form no shell or npm stands between the container engine and the peer, so the peer gets
# SIGTERM and leaves the cluster. Use "docker run --init" if a container may be stopped right after
# its start: as process 1, Node misses a signal that arrives before it runs any JavaScript.
ENTRYPOINT ["hearsay"]
# [::] stands for all IPs of the container, both IPv4 and IPv6.
CMD ["peer", "--profile", "lan", "--secret-file", "/run/secrets/hearsay", "--connect", "web:7000", "--port", "7000", "--http", "[::]:7100"]
