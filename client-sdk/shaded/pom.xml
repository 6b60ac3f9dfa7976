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

  <artifactId>roster-client-shaded</artifactId>
  <name>Roster Client SDK (Shaded)</name>
  <description>The Java client of Roster, with relocated copies of gRPC and protobuf.</description>

  <dependencies>
    <!-- Optional: it is inside of this jar. -->
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>roster-client</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- The jar of an earlier build is shaded already. -->
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <excludes>
                  <exclude>org.slf4j:*</exclude>
                  <exclude>org.jspecify:*</exclude>
                  <exclude>org.codehaus.mojo:animal-sniffer-annotations</exclude>
                  <exclude>com.google.android:annotations</exclude>
                  <exclude>com.google.code.findbugs:jsr305</exclude>
                </excludes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>io.grpc.</pattern>
                  <shadedPattern>io.roster.client.shaded.io.grpc.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.perfmark.</pattern>
                  <shadedPattern>io.roster.client.shaded.io.perfmark.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google.</pattern>
                  <shadedPattern>io.roster.client.shaded.com.google.</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.roster.proto.</pattern>
                  <shadedPattern>io.roster.client.shaded.io.roster.proto.</shadedPattern>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <!-- It resolves names for the channels of the program, which this gRPC does not have. -->
                    <exclude>io/roster/client/grpc/**</exclude>
                    <!-- The network and the TLS of the JDK serve instead. -->
                    <exclude>META-INF/native/**</exclude>
                    <exclude>META-INF/*.versions.properties</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>**/*.proto</exclude>
                    <exclude>**/module-info.class</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>io.roster:roster-client</artifact>
                  <excludes>
                    <exclude>META-INF/services/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>io.roster:roster-proto</artifact>
                  <excludes>
                    <exclude>META-INF/native-image/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>io.grpc:*</artifact>
                  <excludes>
                    <exclude>META-INF/native-image/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <!-- Keeps the manifest of this module. -->
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- Shading does not rename the classes in native-image hints, so this jar gets renamed copies. Netty's options for
               initializing classes at build time are left out: they would also apply to the application's logger. -->
          <execution>
            <id>relocate-hints</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy todir="${project.build.outputDirectory}/META-INF/native-image/io.roster/roster-client-shaded" overwrite="true">
                  <zipfileset src="${io.roster:roster-client:jar}" includes="**/reflect-config.json"/>
                  <zipfileset src="${io.roster:roster-proto:jar}" includes="**/reflect-config.json"/>
                  <zipfileset src="${io.grpc:grpc-netty-shaded:jar}" includes="**/reflect-config.json" excludes="**/*epoll/**"/>
                  <regexpmapper from="META-INF/native-image/[^/]+/(.*)" to="\1" handledirsep="true"/>
                  <filterchain>
                    <replaceregex pattern='"(io\.grpc|io\.perfmark|com\.google|io\.roster\.proto)\.' flags="g"
                                  replace='"io.roster.client.shaded.\1.'/>
                  </filterchain>
                </copy>
              </target>
            </configuration>
          </execution>
          <!-- The other libraries in this jar have the Apache License 2.0, whose text gRPC's jar brings. -->
          <execution>
            <id>add-licenses</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy file="../../server/release/licenses/protobuf-java/LICENSE"
                      tofile="${project.build.outputDirectory}/META-INF/license/LICENSE.protobuf-java.txt"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>describe-libraries</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${cyclonedx.skip}</skip>
              <target>
                <exec executable="${java.home}/bin/java" dir="${project.build.directory}" logError="true" failonerror="true">
                  <arg line="-XX:TieredStopAtLevel=1 -cp"/>
                  <arg value="${com.google.code.gson:gson:jar}"/>
                  <arg value="${sbom.tools}/DescribeLibraries.java"/>
                  <arg value="${sbom.tools}/nested-libraries.txt"/>
                  <arg line="${project.build.finalName}.jar maven-sbom.json ${project.artifactId}.cdx.json"/>
                  <!-- The same libraries as in the excludes of the artifactSet. -->
                  <arg line="pkg:maven/org.slf4j/ pkg:maven/org.jspecify/ pkg:maven/org.codehaus.mojo/animal-sniffer-annotations@"/>
                  <arg line="pkg:maven/com.google.android/annotations@ pkg:maven/com.google.code.findbugs/jsr305@"/>
                </exec>
                <attachartifact file="${project.build.directory}/${project.artifactId}.cdx.json" classifier="sbom" type="cdx.json"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>attach-docs</id>
            <phase>${docs.phase}</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <copy todir="${project.build.directory}">
                  <fileset dir="../target" includes="roster-client-${project.version}-*.jar"/>
                  <globmapper from="roster-client-*" to="roster-client-shaded-*"/>
                </copy>
                <attachartifact file="${project.build.directory}/${project.build.finalName}-sources.jar" classifier="sources"/>
                <attachartifact file="${project.build.directory}/${project.build.finalName}-javadoc.jar" classifier="javadoc"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
