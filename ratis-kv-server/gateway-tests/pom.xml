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
    <artifactId>gateway-tests</artifactId>
    <name>gateway-tests</name>
    <description>Tests of the gateway with real clients and against a real etcd. A separate module, to isolate their dependencies.</description>
    <properties>
        <jetcd.version>0.8.7</jetcd.version>
    </properties>
    <dependencies>
        <!-- Starts members and gateways as processes. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>jepsen-tests</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>ratis-kv-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
        <!-- Builds cli/target first, from which gateways run. It adds nothing to the class path. -->
        <dependency>
            <groupId>io.ratiskv</groupId><artifactId>cli</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- Only for the comparison of its message definitions with jetcd's. -->
        <dependency>
            <groupId>io.ratiskv</groupId><artifactId>kv-gateway</artifactId><scope>test</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>io.etcd</groupId><artifactId>jetcd-core</artifactId><version>${jetcd.version}</version><scope>test</scope></dependency>
        <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
        <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version><scope>test</scope></dependency>
        <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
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
        </plugins>
    </build>
</project>
