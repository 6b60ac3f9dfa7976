<?xml version="1.0" encoding="UTF-8"?>
<!--
SPDX-FileCopyrightText: The Roster authors
SPDX-License-Identifier: Apache-2.0

Puts the files of all packages together: target/root is what the archive, the Debian package and the images contain.
-->
<project default="all">
  <loadfile property="commit" srcfile="target/commit"/>
  <filterset id="build">
    <filter token="version" value="${version}"/>
    <filter token="commit" value="${commit}"/>
  </filterset>

  <target name="all" depends="root, debian, chart, example, maven, images"/>

  <target name="root">
    <delete dir="${release}"/>
    <delete dir="target/root"/>
    <copy file="../src/main/scripts/roster" todir="target/root/bin"/>
    <copy file="../target/roster-server.jar" todir="target/root/lib"/>
    <copy file="../../LICENSE" todir="target/root"/>
    <copy file="../target/roster-server-sbom.json" tofile="target/root/sbom.json"/>
    <echo file="target/root/VERSION" message="${version}+${commit}&#10;"/>
    <copy todir="target/root/licenses" includeEmptyDirs="false">
      <fileset dir="target/licenses"/>
      <regexpmapper from="^([^/]+)-jar/(.*/)?([^/]+)$" to="\1/\3" handledirsep="true"/>
    </copy>
    <copy todir="target/root/licenses">
      <fileset dir="licenses"/>
    </copy>
  </target>

  <target name="debian">
    <copy todir="target/control" overwrite="true">
      <fileset dir="debian/control"/>
      <filterset refid="build"/>
    </copy>
  </target>

  <target name="chart">
    <delete dir="target/chart"/>
    <copy todir="target/chart">
      <fileset dir="chart"/>
      <filterset refid="build"/>
    </copy>
  </target>

  <target name="example">
    <copy todir="${release}/example">
      <fileset dir="example"/>
      <filterset refid="build"/>
    </copy>
    <copy file="../../client-sdk/target/roster-client-all.jar" todir="${release}/example"/>
  </target>

  <!-- A Maven repository. -->
  <target name="maven">
    <macrodef name="artifact">
      <attribute name="name"/>
      <attribute name="module"/>
      <attribute name="to" default="${release}/maven/io/roster/@{name}/${version}"/>
      <sequential>
        <copy file="../../@{module}/pom.xml" tofile="@{to}/@{name}-${version}.pom"/>
        <copy todir="@{to}">
          <fileset dir="../../@{module}/target" includes="@{name}-${version}*.jar" erroronmissingdir="false"/>
        </copy>
      </sequential>
    </macrodef>
    <artifact name="roster-parent" module="."/>
    <artifact name="roster-bom" module="client-sdk/bom"/>
    <artifact name="roster-proto" module="proto"/>
    <artifact name="roster-client" module="client-sdk"/>
    <artifact name="roster-client-shaded" module="client-sdk/shaded"/>
    <artifact name="roster-spring-boot-starter" module="client-sdk/spring-boot-starter"/>
    <artifact name="roster-junit" module="client-sdk/junit"/>
    <checksum algorithm="SHA-1" fileext=".sha1">
      <fileset dir="${release}/maven"/>
    </checksum>
  </target>

  <target name="images">
    <copy todir="${release}">
      <fileset dir="image" excludes="build"/>
      <filterset refid="build"/>
    </copy>
    <exec executable="bash" failonerror="true" os="Linux">
      <arg line="image/build target/root"/>
      <arg value="${release}"/>
      <arg line="${version} ${commit} ${timestamp} ${architectures}"/>
    </exec>
  </target>
</project>
