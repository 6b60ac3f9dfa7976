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

  <artifactId>roster-integration-tests</artifactId>
  <name>Roster Integration Tests and Benchmarks</name>

  <properties>
    <roster.packages>false</roster.packages>
    <!-- How many classes of integration tests run at the same time. With more, servers miss each other's time limits. -->
    <test.threads>2</test.threads>
    <!-- This module is not published. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>roster-server</artifactId>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>roster-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty-shaded</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.knowm.xchart</groupId>
      <artifactId>xchart</artifactId>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>

    <!-- A client that finds services with xDS. -->
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-xds</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Compares the public classes with those of released states. -->
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <version>${japicmp.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Collects the coverage of server processes before they are killed. -->
    <dependency>
      <groupId>org.jacoco</groupId>
      <artifactId>org.jacoco.core</artifactId>
      <version>${jacoco.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Only to compile NacosScenario and NacosLibrary, which run in processes of their own with the jars of a version. -->
    <dependency>
      <groupId>com.alibaba.nacos</groupId>
      <artifactId>nacos-client</artifactId>
      <version>3.0.3</version>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.alibaba.nacos</groupId>
      <artifactId>nacos-encryption-plugin</artifactId>
      <version>3.0.3</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>

    <!-- These modules fetch the jars of the Nacos clients. They stand here so that Maven builds them first. -->
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>nacos-program-1.4.8</artifactId>
      <version>1</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>nacos-program-2.1.2</artifactId>
      <version>1</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>nacos-program-2.5.1</artifactId>
      <version>1</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>nacos-program-3.0.3</artifactId>
      <version>1</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.roster</groupId>
      <artifactId>nacos-program-3.2.1</artifactId>
      <version>1</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- JMH generates code for each benchmark. That code does not pass the lints, so it is compiled separately without them. -->
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <excludes>
                <exclude>io/roster/bench/micro/**</exclude>
              </excludes>
            </configuration>
          </execution>
          <execution>
            <id>compile-micro</id>
            <phase>compile</phase>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <skipMain>${bench.skip}</skipMain>
              <proc>full</proc>
              <includes>
                <include>io/roster/bench/micro/**</include>
              </includes>
              <useIncrementalCompilation>false</useIncrementalCompilation>
              <compilerArgs combine.self="override">
                <arg>-Xlint:none</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.self="override">
                <path>
                  <groupId>org.openjdk.jmh</groupId>
                  <artifactId>jmh-generator-annprocess</artifactId>
                  <version>${jmh.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- The benchmark harness with everything in it. -->
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <skip>${bench.skip}</skip>
              <outputFile>${project.build.directory}/roster-bench.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/com.android.tools/**</exclude>
                    <exclude>**/module-info.class</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer">
                  <addHeader>false</addHeader>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries>
                    <Main-Class>io.roster.bench.Main</Main-Class>
                    <Implementation-Version>${project.version}</Implementation-Version>
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                    <Multi-Release>true</Multi-Release>
                  </manifestEntries>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <include>src/test/config-server-program/src/**/*.java</include>
              <include>src/test/refresh-program/src/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>

      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- The fault tests run last, after the tests that may run in parallel. -->
          <runOrder>alphabetical</runOrder>
          <systemPropertyVariables>
            <junit.jupiter.execution.parallel.config.fixed.parallelism>${test.threads}</junit.jupiter.execution.parallel.config.fixed.parallelism>
            <junit.jupiter.execution.parallel.config.fixed.max-pool-size>${test.threads}</junit.jupiter.execution.parallel.config.fixed.max-pool-size>
            <roster.programs>${project.build.directory}</roster.programs>
            <roster.server.jar>${project.basedir}/../server/target/roster-server.jar</roster.server.jar>
            <roster.bench.jar>${project.build.directory}/roster-bench.jar</roster.bench.jar>
            <roster.packages>${roster.packages}</roster.packages>
            <roster.buf>${project.basedir}/node_modules/.bin/buf</roster.buf>
            <roster.seed>${roster.seed}</roster.seed>
            <roster.soak.minutes>${roster.soak.minutes}</roster.soak.minutes>
            <roster.all.clients>${roster.all.clients}</roster.all.clients>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Tests start this application, so Maven must build it first. -->
    <profile>
      <id>starter</id>
      <dependencies>
        <dependency>
          <groupId>io.roster</groupId>
          <artifactId>starter-program-4</artifactId>
          <version>1</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>

    <!-- The tests of the packages. These modules stand here so that Maven builds them first. -->
    <profile>
      <id>full</id>
      <properties>
        <roster.packages>true</roster.packages>
      </properties>
      <dependencies>
        <dependency>
          <groupId>io.roster</groupId>
          <artifactId>roster-release</artifactId>
          <version>${project.version}</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>com.example</groupId>
          <artifactId>orders</artifactId>
          <version>1</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>com.example</groupId>
          <artifactId>shop</artifactId>
          <version>1</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.roster</groupId>
          <artifactId>starter-program-3</artifactId>
          <version>1</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.roster</groupId>
          <artifactId>starter-program-4</artifactId>
          <version>1</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.roster</groupId>
          <artifactId>sdk-program-oldest-grpc</artifactId>
          <version>1</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.roster</groupId>
          <artifactId>sdk-program-boot-3.5</artifactId>
          <version>1</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.roster</groupId>
          <artifactId>sdk-program-boot-4.0</artifactId>
          <version>1</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.roster</groupId>
          <artifactId>sdk-program-boot-4.1</artifactId>
          <version>1</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.roster</groupId>
          <artifactId>sdk-program-boot-4.2</artifactId>
          <version>1</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>io.roster</groupId>
          <artifactId>sdk-program-shaded</artifactId>
          <version>1</version>
          <type>pom</type>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>*</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
    <!-- Fetches the Eureka server of `roster-bench eureka`, with its jars in target/peers/eureka. -->
    <profile>
      <id>peers</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>fetch-peers</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target xmlns:unless="ant:unless" xmlns:if="ant:if">
                    <condition property="mvn" value="mvn.cmd" else="mvn">
                      <os family="windows"/>
                    </condition>
                    <condition property="offline">
                      <istrue value="${settings.offline}"/>
                    </condition>
                    <macrodef name="fetch">
                      <attribute name="peer"/>
                      <attribute name="target" default="${project.build.directory}/peers/@{peer}"/>
                      <sequential>
                        <uptodate property="fetched.@{peer}" targetfile="@{target}/fetched">
                          <srcfiles dir="${project.basedir}/src/peers/@{peer}"/>
                        </uptodate>
                        <delete unless:set="fetched.@{peer}" dir="@{target}"/>
                        <exec unless:set="fetched.@{peer}" executable="${maven.home}/bin/${mvn}" failonerror="true"
                              dir="${project.basedir}/src/peers/@{peer}">
                          <arg line="-B -ntp -q"/>
                          <arg if:set="offline" value="-o"/>
                          <arg value="-Dpeer.directory=@{target}"/>
                          <arg value="compile"/>
                          <arg value="dependency:copy-dependencies"/>
                        </exec>
                        <touch unless:set="fetched.@{peer}" file="@{target}/fetched"/>
                      </sequential>
                    </macrodef>
                    <fetch peer="eureka"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
