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
  </parent>

  <artifactId>roster-proto</artifactId>
  <name>Roster Client Protocols</name>
  <description>The generated gRPC classes of the API of Roster.</description>

  <properties>
    <docs.skip>false</docs.skip>
  </properties>

  <dependencies>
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
      </plugin>

      <!-- Native-image hints: protobuf calls the accessors of a message by reflection, for example in toString. -->
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>native-image-hints</id>
            <phase>process-classes</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <pathconvert property="hints" pathsep=",&#10;">
                  <sort>
                    <fileset dir="${project.build.outputDirectory}" includes="**/*.class"
                             excludes="**/*Grpc*.class **/*OrBuilder.class **/*OuterClass.class **/*$$?.class"/>
                  </sort>
                  <regexpmapper from="(\w+)((\$\w+)*)\.class$$"
                                to='{"name": "io.roster.proto.v1.\1\2", "condition": {"typeReachable": "io.roster.proto.v1.\1"}, "allPublicMethods": true}'/>
                </pathconvert>
                <echo file="${project.build.outputDirectory}/META-INF/native-image/io.roster/roster-proto/reflect-config.json"
                      message="[&#10;${hints}&#10;]&#10;"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Only the services. The pages of all messages would be larger than the jar, and the .proto files have their comments. -->
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <executions>
          <execution>
            <id>javadoc</id>
            <configuration>
              <sourceFileIncludes>
                <sourceFileInclude>**/*Grpc.java</sourceFileInclude>
              </sourceFileIncludes>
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

  <profiles>
    <!-- Generated classes run on their own version of protobuf and on newer ones, so this module is built with the oldest.
         The profile is active only beside the sources: projects that depend on the module get the newest protobuf. -->
    <profile>
      <id>oldest-protobuf</id>
      <activation>
        <file>
          <exists>${basedir}/src/main/proto</exists>
        </file>
      </activation>
      <properties>
        <protobuf.version>${protobuf.oldest.version}</protobuf.version>
      </properties>
    </profile>
  </profiles>
</project>
