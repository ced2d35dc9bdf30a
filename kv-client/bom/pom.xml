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
    <artifactId>ratis-kv-bom</artifactId>
    <packaging>pom</packaging>
    <name>ratis-kv-bom</name>
    <description>One version for everything of ratis-kv that an application depends on.</description>

    <properties>
        <maven.deploy.skip>false</maven.deploy.skip>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency><groupId>io.ratiskv</groupId><artifactId>kv-client</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ratiskv</groupId><artifactId>rabbitmq-bridge</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ratiskv</groupId><artifactId>kv-transactions</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ratiskv</groupId><artifactId>kv-sql-sync</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ratiskv</groupId><artifactId>kv-telemetry</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ratiskv</groupId><artifactId>kv-junit</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.ratiskv</groupId><artifactId>kv-spring-boot-starter</artifactId><version>${project.version}</version></dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <plugins>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>flatten-maven-plugin</artifactId>
                <configuration>
                    <flattenMode>bom</flattenMode>
                    <pomElements><properties>remove</properties><dependencies>remove</dependencies></pomElements>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
