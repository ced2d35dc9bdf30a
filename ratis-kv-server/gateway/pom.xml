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
    <artifactId>kv-gateway</artifactId>
    <name>kv-gateway</name>
    <description>The gateway for other languages: the etcd v3 protocol, and queues and commits over HTTP.</description>

    <properties>
        <!-- The libraries and their list, with -Dquick or without. The build of cli copies them next to kvctl. -->
        <gateway.directory>${project.basedir}/target/launch</gateway.directory>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.ratiskv</groupId>
            <artifactId>kv-client</artifactId>
            <!-- Shaded into its jar, but Maven still lists it when both are built together. -->
            <exclusions><exclusion><groupId>com.github.ben-manes.caffeine</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- Certificate files, as members and clients read them; no messages. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-protocol</artifactId></dependency>
        <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>${vertx.version}</version></dependency>
        <dependency>
            <groupId>io.vertx</groupId><artifactId>vertx-grpc-server</artifactId><version>${vertx.version}</version>
            <!-- Declared, but none of its classes refers to it. -->
            <exclusions><exclusion><groupId>com.google.guava</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
        <dependency>
            <groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId>
            <!-- Only annotations. -->
            <exclusions><exclusion><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
        <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>io.github.ascopes</groupId>
                <artifactId>protobuf-maven-plugin</artifactId>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <configuration>
                    <includeScope>runtime</includeScope>
                    <!-- Only annotations. -->
                    <excludeGroupIds>com.google.errorprone</excludeGroupIds>
                </configuration>
                <executions>
                    <execution>
                        <id>lib</id>
                        <phase>prepare-package</phase>
                        <goals><goal>copy-dependencies</goal></goals>
                        <configuration>
                            <outputDirectory>${gateway.directory}/lib</outputDirectory>
                            <!-- The build of cli copies the project's own jars itself. -->
                            <excludeGroupIds>com.google.errorprone,io.ratiskv</excludeGroupIds>
                        </configuration>
                    </execution>
                    <execution>
                        <id>libraries</id>
                        <phase>prepare-package</phase>
                        <goals><goal>build-classpath</goal></goals>
                        <configuration>
                            <prefix>lib</prefix>
                            <pathSeparator>:</pathSeparator>
                            <fileSeparator>/</fileSeparator>
                            <outputProperty>gateway.libraries</outputProperty>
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
                            <outputDirectory>${gateway.directory}</outputDirectory>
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
                <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
