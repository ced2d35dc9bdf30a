<?xml version="1.0" encoding="UTF-8"?>
<!-- An application that knows only the published artifacts. It is not a module; ReleaseIT and check-publication build it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
    <modelVersion>4.0.0</modelVersion>
    <groupId>application</groupId>
    <artifactId>application</artifactId>
    <version>1</version>

    <properties>
        <maven.compiler.release>25</maven.compiler.release>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    </properties>

    <repositories>
        <repository><id>staging</id><url>${staging}</url></repository>
    </repositories>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>io.ratiskv</groupId>
                <artifactId>ratis-kv-bom</artifactId>
                <version>${ratis-kv.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-client</artifactId></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-transactions</artifactId></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-sql-sync</artifactId></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-telemetry</artifactId></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-spring-boot-starter</artifactId></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>rabbitmq-bridge</artifactId></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-junit</artifactId><scope>test</scope></dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <version>5.14.5</version>
            <scope>test</scope>
        </dependency>
    </dependencies>
</project>
