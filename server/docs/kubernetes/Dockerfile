# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0

# Build the server first, then: docker build -t roster -f server/docs/kubernetes/Dockerfile .
FROM eclipse-temurin:17-jre
COPY server/target/roster-server.jar /opt/roster-server.jar
WORKDIR /data
# By default the heap would get a quarter of the memory. The rest is for the JVM and the buffers of connections.
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=60", "-jar", "/opt/roster-server.jar"]
