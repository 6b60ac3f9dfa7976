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
    <artifactId>nacos-program</artifactId>
    <version>1</version>
  </parent>

  <artifactId>nacos-program-3.0.3</artifactId>
  <name>Nacos client 3.0.3</name>
  <packaging>pom</packaging>

  <properties>
    <nacos.version>3.0.3</nacos.version>
  </properties>
</project>
