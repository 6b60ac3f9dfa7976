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
    <artifactId>roster-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>roster-proto-server</artifactId>
  <name>Roster Server Protocols</name>

  <dependencies>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>roster-proto</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <executions>
          <!-- Generated classes lack the comments of the API, which gRPC reflection serves. -->
          <execution>
            <id>api-comments</id>
            <goals>
              <goal>generate</goal>
            </goals>
            <configuration>
              <sourceDirectories>
                <sourceDirectory>${project.basedir}/../src/main/proto</sourceDirectory>
              </sourceDirectories>
              <outputDescriptorFile>${project.build.outputDirectory}/roster/v1/comments.desc</outputDescriptorFile>
              <outputDescriptorIncludeSourceInfo>true</outputDescriptorIncludeSourceInfo>
              <ignoreProjectDependencies>true</ignoreProjectDependencies>
              <javaEnabled>false</javaEnabled>
              <plugins combine.self="override"/>
              <embedSourcesInClassOutputs>false</embedSourcesInClassOutputs>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Nothing here is written by hand: no lints, no checkers. -->
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <showWarnings>false</showWarnings>
          <proc>none</proc>
          <!-- Without the names of local variables and parameters, the classes are a fifth smaller. -->
          <debuglevel>lines,source</debuglevel>
          <parameters>false</parameters>
          <compilerArgs combine.self="override">
            <arg>-Xlint:none</arg>
          </compilerArgs>
          <annotationProcessorPaths combine.self="override"/>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
