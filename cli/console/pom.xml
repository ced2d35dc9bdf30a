<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.ratiskv</groupId>
        <artifactId>ratis-kv</artifactId>
        <version>0.9.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>
    <artifactId>kv-console</artifactId>
    <name>kv-console</name>
    <description>The web console, which members and kvctl serve, and the diagnosis of a cluster, which it shares with kvctl.</description>

    <properties>
        <!-- The list of a member's jars, with -Dquick or without. The build of cli copies it next to kvctl. -->
        <member.directory>${project.basedir}/target/launch</member.directory>
    </properties>

    <!-- These dependencies are the class path of a member. -->
    <dependencies>
        <!-- Loads the console, and is never imported. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>ratis-kv-server</artifactId><scope>runtime</scope></dependency>
        <dependency>
            <groupId>io.ratiskv</groupId>
            <artifactId>kv-client</artifactId>
            <!-- Shaded into its jar, but Maven still lists it when both are built together. Tests that run before packaging use the server's copy. -->
            <exclusions>
                <exclusion><groupId>io.netty</groupId><artifactId>*</artifactId></exclusion>
                <exclusion><groupId>com.google.protobuf</groupId><artifactId>*</artifactId></exclusion>
                <exclusion><groupId>com.github.ben-manes.caffeine</groupId><artifactId>*</artifactId></exclusion>
                <exclusion><groupId>io.ratiskv</groupId><artifactId>kv-protocol</artifactId></exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.ratiskv</groupId>
            <artifactId>kv-transactions</artifactId>
            <!-- Its dependencies are also shaded into its jar. -->
            <exclusions><exclusion><groupId>com.google.protobuf</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
            <groupId>io.ratiskv</groupId>
            <artifactId>kv-sql-sync</artifactId>
            <!-- It needs only the client, and has its own copy of Jackson. -->
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- Certificate files and the console's interface; no messages. -->
        <dependency>
            <groupId>io.ratiskv</groupId>
            <artifactId>kv-protocol</artifactId>
        </dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- Fake and real members, for the tests of kvctl. -->
                        <phase>${test-jar.phase}</phase>
                        <goals><goal>test-jar</goal></goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <configuration>
                    <systemPropertyVariables>
                        <junit.jupiter.tempdir.factory.default>io.ratiskv.testing.MemoryTempDirs</junit.jupiter.tempdir.factory.default>
                        <tests.on-disk>${tests.on-disk}</tests.on-disk>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>libraries</id>
                        <phase>prepare-package</phase>
                        <goals><goal>build-classpath</goal></goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <prefix>lib</prefix>
                            <pathSeparator>:</pathSeparator>
                            <fileSeparator>/</fileSeparator>
                            <outputProperty>member.libraries</outputProperty>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-resources-plugin</artifactId>
                <executions>
                    <execution>
                        <id>class-path</id>
                        <phase>package</phase>
                        <goals><goal>copy-resources</goal></goals>
                        <configuration>
                            <outputDirectory>${member.directory}</outputDirectory>
                            <changeDetection>always</changeDetection>
                            <resources><resource><directory>src/launch</directory><filtering>true</filtering></resource></resources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>test-libraries</id>
            <activation><property><name>quick</name><value>!true</value></property></activation>
            <dependencies>
                <dependency><groupId>io.ratiskv</groupId><artifactId>kv-test-fixtures</artifactId><scope>test</scope></dependency>
                <!-- Issues the certificates of a secured cluster. -->
                <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
                <!-- Publishes the metrics of outboxes and table sync, which the diagnosis reads. -->
                <dependency>
                    <groupId>io.ratiskv</groupId><artifactId>kv-telemetry</artifactId><scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
                <!-- The in-memory store. -->
                <dependency>
                    <groupId>io.ratiskv</groupId><artifactId>kv-client</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
                <!-- Members that run in the JVM of the tests. -->
                <dependency>
                    <groupId>io.ratiskv</groupId><artifactId>ratis-kv-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
