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
    <artifactId>peers</artifactId>
    <name>peers</name>
    <description>Benchmarks, including comparisons with etcd, ZooKeeper, RabbitMQ, Narayana and transaction-outbox. A separate module, to isolate their dependencies.</description>
    <properties>
        <curator.version>5.9.0</curator.version>
        <transaction-outbox.version>4.2.268</transaction-outbox.version>
    </properties>
    <dependencies>
        <!-- Starts members as processes and injects faults. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>jepsen-tests</artifactId></dependency>
        <!-- Configures RabbitMQ. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-test-fixtures</artifactId></dependency>
        <!-- The load generator. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>cli</artifactId></dependency>
        <!-- Clients of the other systems. The shaded Netty avoids a conflict with the server's. -->
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-api</artifactId></dependency>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId></dependency>
        <dependency><groupId>com.rabbitmq</groupId><artifactId>amqp-client</artifactId></dependency>
        <dependency>
            <groupId>org.apache.zookeeper</groupId>
            <artifactId>zookeeper</artifactId>
            <exclusions>
                <!-- Native libraries in other versions than installed members have, or that they do not have. -->
                <exclusion><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId></exclusion>
                <exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion>
                <!-- Older than the version that is needed to unpack PostgreSQL. -->
                <exclusion><groupId>commons-io</groupId><artifactId>commons-io</artifactId></exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>org.apache.curator</groupId>
            <artifactId>curator-recipes</artifactId>
            <version>${curator.version}</version>
            <exclusions>
                <exclusion><groupId>org.apache.zookeeper</groupId><artifactId>zookeeper</artifactId></exclusion>
                <!-- gRPC brings a newer version. -->
                <exclusion><groupId>com.google.guava</groupId><artifactId>guava</artifactId></exclusion>
            </exclusions>
        </dependency>
        <dependency><groupId>org.jboss.narayana.jta</groupId><artifactId>narayana-jta</artifactId></dependency>
        <!-- Narayana needs this but does not declare it. -->
        <dependency><groupId>org.jboss.logging</groupId><artifactId>jboss-logging</artifactId><version>${jboss-logging.version}</version><scope>runtime</scope></dependency>
        <!-- The outboxes that are compared. MariaDB's driver also connects to MySQL. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-sql-sync</artifactId></dependency>
        <dependency><groupId>com.gruelbox</groupId><artifactId>transactionoutbox-core</artifactId><version>${transaction-outbox.version}</version></dependency>
        <!-- Narayana uses the XADataSource of each driver. This module is never distributed. -->
        <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><version>${mariadb-driver.version}</version></dependency>
        <dependency><groupId>com.mysql</groupId><artifactId>mysql-connector-j</artifactId><version>${mysql-driver.version}</version></dependency>
        <!-- Encodes the rows of the workload that is derived from TPC-C. -->
        <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
        <!-- The ZooKeeper server needs these but does not declare them. -->
        <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><scope>runtime</scope></dependency>
        <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><scope>runtime</scope></dependency>
        <!-- Started as processes, never imported. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>ratis-kv-server</artifactId><scope>runtime</scope></dependency>
        <dependency><groupId>io.ratiskv</groupId><artifactId>ratis-kv-server</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>io.github.ascopes</groupId>
                <artifactId>protobuf-maven-plugin</artifactId>
            </plugin>
        </plugins>
    </build>
</project>
