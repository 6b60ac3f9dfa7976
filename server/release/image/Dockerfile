# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

# Roster @version@+@commit@. In this directory: docker build -t roster:@version@ .
ARG BASE=docker.io/library/debian:trixie-slim
FROM $BASE AS archive
ADD roster-@version@.tar.gz /opt/
# A server needs none of the libraries for applications.
RUN rm -rf /opt/roster-@version@/maven /opt/roster-@version@/client-sdk

FROM $BASE
ENV LANG=C.UTF-8 JAVA_HOME=/opt/java/openjdk
# Health checks may use curl or wget, and kubectl cp needs tar.
ARG PACKAGES="openjdk-25-jre-headless ca-certificates curl tar wget"
# Java's package links its manual pages into a directory that slim images may lack.
RUN mkdir -p /usr/share/man/man1 /opt/java && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $PACKAGES \
    && apt-get clean && rm -rf /var/lib/apt/lists/* && ln -s /usr/lib/jvm/java-25-openjdk-* $JAVA_HOME
COPY --from=archive /opt/ /opt/
COPY entrypoint /usr/local/bin/
# The user owns /data, because a new volume gets its owner from there.
RUN ln -s roster-@version@ /opt/roster && ln -s /opt/roster/bin/roster /usr/local/bin/ && chmod 755 /usr/local/bin/entrypoint \
    && { java -cp /opt/roster-@version@/lib/roster-server.jar io.roster.server.cli.CdsTraining /opt/roster/lib \
      || echo 'warning: could not create the CDS archives; the image works without them, but starts more slowly' >&2; } \
    && echo 'roster:x:10001:10001::/data:/bin/false' >>/etc/passwd && echo 'roster:x:10001:' >>/etc/group \
    && install -d -o 10001 -g 10001 -m 700 /data
LABEL org.opencontainers.image.version=@version@ org.opencontainers.image.revision=@commit@
# The home directory is the only one that is writable with a read-only root. It is no place for CDS archives.
ENV ROSTER_BIND=0.0.0.0 ROSTER_DATA_DIR=/data HOME=/data XDG_CACHE_HOME=/dev/null
USER 10001:10001
VOLUME /data
WORKDIR /data
EXPOSE 8848 9848
HEALTHCHECK --interval=5s --timeout=10s --start-period=10m --retries=12 CMD ["/usr/local/bin/entrypoint", "--health-check"]
ENTRYPOINT ["/usr/local/bin/entrypoint"]
