# SPDX-FileCopyrightText: The Roster authors
# SPDX-License-Identifier: Apache-2.0
#
# JitPack's default command would leave out the starter and the JUnit extension.
jdk:
  - openjdk17
install:
  - ./mvnw -B -ntp -Prelease install -pl client-sdk/bom,client-sdk/spring-boot-starter,client-sdk/junit -am
