# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

# Roster @version@+@commit@. In the folder of the release: docker build -t roster:@version@ .
FROM docker.io/library/eclipse-temurin:21-jre
ADD roster-@version@.tar.gz /opt/
COPY entrypoint /usr/local/bin/
# The user owns /data, because a new volume gets its owner from there.
RUN mv /opt/roster-@version@ /opt/roster && ln -s /opt/roster/bin/roster /usr/local/bin/ && chmod 755 /usr/local/bin/entrypoint \
    && java -cp /opt/roster/lib/roster-server.jar io.roster.server.cli.CdsTraining /opt/roster/lib \
    && echo 'roster:x:10001:10001::/nonexistent:/bin/false' >>/etc/passwd && install -d -o 10001 -g 10001 -m 700 /data
LABEL org.opencontainers.image.version=@version@ org.opencontainers.image.revision=@commit@
ENV ROSTER_BIND=0.0.0.0 ROSTER_DATA_DIR=/data
USER 10001:10001
VOLUME /data
WORKDIR /data
EXPOSE 8848 9848
ENTRYPOINT ["/usr/local/bin/entrypoint"]
