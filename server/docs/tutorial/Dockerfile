# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

FROM docker.io/library/eclipse-temurin:25-jre
# orders or shop
ARG APP
COPY ${APP}/target/${APP}.jar /app.jar
# Other containers must reach the application. The starter then registers the container's address.
ENV SERVER_ADDRESS=0.0.0.0
# This user has no home directory for the starter's local cache.
ENV ROSTER_CACHE_DIRECTORY=/tmp/roster-cache
USER 10001:10001
EXPOSE 8080
# Without a shell in between, Java receives SIGTERM and can deregister.
ENTRYPOINT ["java", "-jar", "/app.jar"]
