<?xml version="1.0" encoding="UTF-8"?>
<!--
SPDX-FileCopyrightText: The Roster authors
SPDX-License-Identifier: Apache-2.0
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.roster</groupId>
    <artifactId>starter-program</artifactId>
    <version>1</version>
  </parent>

  <artifactId>starter-program-3.2</artifactId>
  <name>Application with the oldest supported Spring Boot</name>

  <properties>
    <boot.version>3.2.0</boot.version>
    <cloud.version>2023.0.0</cloud.version>
    <web.starter>spring-boot-starter-web</web.starter>
  </properties>
</project>
