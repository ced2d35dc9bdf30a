<configuration>
    <!-- One line per event on standard output; the service manager decides where it goes. -->
    <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
        <filter class="io.ratiskv.server.monitoring.EndedElectionFilter"/>
        <encoder>
            <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level [%thread] %logger{1} - %msg%n%ex{full}</pattern>
        </encoder>
    </appender>
    <logger name="io.ratiskv" level="INFO"/>
    <!-- Ratis logs every step of every election and segment; our own classes log what matters. -->
    <logger name="org.apache.ratis" level="WARN"/>
    <logger name="org.apache.ratis.server.RaftServer" level="WARN"/>
    <!-- While a member is away these log every try to reach it; SilentMembers and LeaderLog do so once a minute. -->
    <logger name="org.apache.ratis.grpc.server.GrpcLogAppender" level="ERROR"/>
    <logger name="org.apache.ratis.thirdparty.io.grpc" level="ERROR"/>
    <root level="WARN">
        <appender-ref ref="OUT"/>
    </root>
</configuration>
