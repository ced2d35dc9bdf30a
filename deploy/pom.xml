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
    <artifactId>deploy</artifactId>
    <name>deploy</name>
    <description>How to run ratis-kv on Kubernetes: the chart and its hooks, manifests, the pods' entry point, the image.</description>
    <dependencyManagement>
        <dependencies>
            <!-- Otherwise the Kubernetes types bring in annotations that are older than the library that reads them. -->
            <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
        </dependencies>
    </dependencyManagement>
    <dependencies>
        <dependency><groupId>io.ratiskv</groupId><artifactId>ratis-kv-server</artifactId></dependency>
        <!-- For the chart's hooks. The console brings both onto the members' class path, which the hooks use. -->
        <dependency><groupId>io.ratiskv</groupId><artifactId>kv-client</artifactId></dependency>
        <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>

        <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-batch</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>openshift-model-monitoring</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.fabric8</groupId><artifactId>certmanager-model</artifactId><version>8.0.0</version><scope>test</scope></dependency>
        <dependency><groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><scope>test</scope></dependency>
    </dependencies>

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
