<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.ratiskv</groupId>
        <artifactId>ratis-kv</artifactId>
        <version>0.9.0-SNAPSHOT</version>
    </parent>
    <artifactId>kv-protocol</artifactId>
    <name>kv-protocol</name>
    <description>The wire contract: what crosses the network between client and server, and nothing else.</description>
    <dependencies>
        <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
        <!-- For the console, which members and kvctl have with Netty. -->
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId><optional>true</optional></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
        <!-- Issues certificates for tests, for which Java has no public API. -->
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>io.github.ascopes</groupId>
                <artifactId>protobuf-maven-plugin</artifactId>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>test-libraries</id>
            <activation><property><name>quick</name><value>!true</value></property></activation>
            <dependencies>
                <dependency><groupId>io.ratiskv</groupId><artifactId>kv-test-fixtures</artifactId><scope>test</scope></dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
