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
    <artifactId>ratis-kv-server</artifactId>
    <name>ratis-kv-server</name>
    <description>One member: Ratis for replication, RocksDB for state, Netty for clients.</description>
    <dependencies>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-protocol</artifactId></dependency>
        <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server-api</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-common</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-proto</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId></dependency>
        <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-thirdparty-misc</artifactId></dependency>
        <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
        <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
        <!-- Epoll on Linux; NIO where there is no native library for the machine. -->
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
        <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
        <!-- Reads the alerts and the dashboard that are shipped. -->
        <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>io.github.ascopes</groupId>
                <artifactId>protobuf-maven-plugin</artifactId>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- It has the embedded members for other modules' tests, and the mutants of jepsen-tests. -->
                        <phase>${test-jar.phase}</phase>
                        <goals><goal>test-jar</goal></goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <forkCount>2</forkCount>
                    <systemPropertyVariables>
                        <junit.jupiter.tempdir.factory.default>io.ratiskv.testing.MemoryTempDirs</junit.jupiter.tempdir.factory.default>
                        <tests.on-disk>${tests.on-disk}</tests.on-disk>
                    </systemPropertyVariables>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-failsafe-plugin</artifactId>
                <configuration>
                    <!-- These tests mostly wait for elections, and every other module waits for this one. -->
                    <forkCount>3</forkCount>
                    <systemPropertyVariables>
                        <junit.jupiter.tempdir.factory.default>io.ratiskv.testing.MemoryTempDirs</junit.jupiter.tempdir.factory.default>
                        <tests.on-disk>${tests.on-disk}</tests.on-disk>
                    </systemPropertyVariables>
                </configuration>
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
