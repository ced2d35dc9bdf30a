package io.ratiskv.server.explorer;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.spi.FilterReply;
import io.ratiskv.server.consensus.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.FileUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Connects rounds to Ratis' JVM-wide hooks, and sends the members' log to a file. Only one may be open at a time.
 *
 * <p>Ratis has no hook for its files, but traces each one that it opens, with its path. That trace call is where a write
 * stalls or fails.
 */
final class RatisHooks extends TurboFilter implements AutoCloseable {
    private static final String APPEND_ENTRIES = "RaftServerImpl.appendEntries";
    private static final List<String> LOGGERS = List.of("org.apache.ratis", "io.ratiskv");
    private static final Pattern OPENED_FOR_WRITING =
            Pattern.compile("^Successfully supplied FileChannel\\.open (.*)/(n\\d+)/raft/(.+) with options .*WRITE");
    private static final Object[] NO_ARGUMENTS = {};

    private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Logger fileOperations = logging.getLogger(FileUtils.class);
    private final FileAppender<ILoggingEvent> logFile = new FileAppender<>();
    /** By the directory of their members. */
    private final Map<Path, Environment> rounds = new ConcurrentHashMap<>();

    RatisHooks(Path log, Level level) {
        ExitUtils.disableSystemExit();
        logTo(log, level);
        logging.addTurboFilter(this);
        CodeInjectionForTesting.put(APPEND_ENTRIES, (follower, leader, arguments) -> {
            long term = ((AppendEntriesRequestProto) arguments[1]).getLeaderTerm();
            for (Environment environment : rounds.values()) {
                if (environment.raftIds().contains(follower.toString())) {
                    environment
                            .invariants()
                            .leads(MemberId.parse(leader.toString()).name(), term);
                    environment.counts().add("appends checked");
                }
            }
            return true;
        });
    }

    void attach(Path directory, Environment environment) {
        rounds.put(directory, environment);
    }

    void detach(Path directory) {
        rounds.remove(directory);
    }

    private void logTo(Path file, Level level) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(logging);
        encoder.setPattern("%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0} %msg%n%ex{8}");
        encoder.start();
        logFile.setContext(logging);
        logFile.setFile(file.toString());
        logFile.setAppend(false);
        logFile.setEncoder(encoder);
        logFile.setImmediateFlush(false);
        logFile.start();
        for (String name : LOGGERS) {
            Logger logger = logging.getLogger(name);
            logger.setLevel(level);
            logger.setAdditive(false);
            logger.addAppender(logFile);
        }
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable cause) {
        if (logger.equals(fileOperations) && level.equals(Level.TRACE)) {
            if (format == null) {
                return FilterReply.ACCEPT; // The question whether tracing is enabled.
            }
            traced(format);
            return FilterReply.NEUTRAL;
        }
        // A call does not name its round, so a round that stalls threads must run alone.
        for (Environment environment : rounds.values()) {
            if (!environment.threads().isUndisturbed()) {
                environment
                        .threads()
                        .pass(Threads.LogCall.of(
                                logger.getName(),
                                format == null ? "" : format,
                                arguments == null ? NO_ARGUMENTS : arguments));
            }
        }
        return FilterReply.NEUTRAL;
    }

    private void traced(String operation) {
        Matcher opened = OPENED_FOR_WRITING.matcher(operation);
        Environment environment = opened.find() ? rounds.get(Path.of(opened.group(1))) : null;
        if (environment != null) {
            try {
                environment.disks().opened(new Disks.Write(opened.group(2), fileOf(opened.group(3))));
            } catch (IOException e) {
                RatisHooks.<RuntimeException>throwUnchecked(e);
            }
        }
    }

    private static Disks.File fileOf(String path) {
        if (path.contains("/current/raft-meta.conf")) {
            return Disks.File.CONFIGURATION;
        } else if (path.contains("/current/raft-meta")) {
            return Disks.File.TERM;
        }
        return path.contains("/current/log_") ? Disks.File.LOG : Disks.File.SNAPSHOT;
    }

    /** The method of Ratis that is tracing declares {@link IOException}; the logger in between does not. */
    @SuppressWarnings("unchecked") // The cast is erased, which is its purpose.
    private static <E extends Exception> void throwUnchecked(Exception e) throws E {
        throw (E) e;
    }

    @Override
    public void close() {
        CodeInjectionForTesting.remove(APPEND_ENTRIES);
        logging.getTurboFilterList().remove(this);
        for (String name : LOGGERS) {
            Logger logger = logging.getLogger(name);
            logger.detachAppender(logFile);
            logger.setAdditive(true);
            logger.setLevel(null);
        }
        logFile.stop();
    }
}
