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

  <artifactId>nacos-program-3.3.0</artifactId>
  <name>Nacos client 3.3.0</name>
  <packaging>pom</packaging>

  <properties>
    <nacos.version>3.3.0</nacos.version>
    <!-- The parts of 3.3.0 for login, encryption and logs cannot be downloaded everywhere. Try them with -Dparts.version=3.3.0. -->
    <parts.version>3.2.1-2026.03.30</parts.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>com.alibaba.nacos</groupId>
        <artifactId>nacos-client-basic</artifactId>
        <version>${parts.version}</version>
      </dependency>
      <dependency>
        <groupId>com.alibaba.nacos</groupId>
        <artifactId>nacos-encryption-plugin</artifactId>
        <version>${parts.version}</version>
      </dependency>
      <dependency>
        <groupId>com.alibaba.nacos</groupId>
        <artifactId>nacos-logback-adapter-12</artifactId>
        <version>${parts.version}</version>
      </dependency>
      <dependency>
        <groupId>com.alibaba.nacos</groupId>
        <artifactId>nacos-log4j2-adapter</artifactId>
        <version>${parts.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
