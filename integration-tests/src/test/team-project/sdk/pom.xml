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
    <groupId>com.example</groupId>
    <artifactId>team-project</artifactId>
    <version>1</version>
  </parent>

  <artifactId>sdk</artifactId>

  <dependencies>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>roster-client</artifactId>
    </dependency>
  </dependencies>
</project>
