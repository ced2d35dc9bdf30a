# The image of ratis-kv. The build context is an unpacked release; see docs/operate/kubernetes.md.
# Another base needs Java 25 or newer in JAVA_HOME and on the PATH, glibc, libstdc++, bash, grep and coreutils.
ARG BASE=eclipse-temurin:25-jre-noble

# This comes first, because older versions of Buildah apply the platform of a stage to all later ones.
FROM $BASE AS base

# Commands run only in this stage, on the builder's own architecture, so that no build needs an emulator.
FROM --platform=$BUILDPLATFORM $BASE AS files
ARG BUILDARCH
ARG TARGETARCH
USER 0
ENV LC_ALL=C.UTF-8
COPY lib /release/lib
COPY image /release/image
RUN java -cp '/release/image/*' io.ratiskv.deploy.image.ImageRoot /release /app "$TARGETARCH"
COPY LICENSE NOTICE sbom*.json /app/
COPY licenses /added/licenses
# Manifests may name files below /opt/java, such as the trust store. A layer keeps modification times in whole seconds,
# and the class archive is valid only for jars whose times have not changed.
RUN mkdir -p /added/etc /added/data /added/opt/java \
    && ln -s "$JAVA_HOME/bin" "$JAVA_HOME/conf" "$JAVA_HOME/lib" /added/opt/java \
    && cp /etc/passwd /etc/group /added/etc \
    && echo kv:x:10001:10001:ratis-kv:/tmp:/none >> /added/etc/passwd \
    && echo kv:x:10001: >> /added/etc/group \
    && touch -d @1 /app/lib/* \
    && if [ "$TARGETARCH" = "$BUILDARCH" ]; then bash /release/image/record-classes.sh; fi \
    && chmod -R a+rX,go-w /app /added

FROM base
COPY --from=files /added /
COPY --from=files /app /app
# One malloc arena per thread would use more memory than the store.
ENV LANG=C.UTF-8 LC_ALL=C.UTF-8 KVCTL_ENDPOINTS=127.0.0.1:7100 MALLOC_ARENA_MAX=2
USER 10001:10001
WORKDIR /tmp
VOLUME /data
EXPOSE 2379 7100 7200 7300
# Only Java on Linux knows the option for huge pages. Neither their absence nor that of the archive deserves a warning.
ENTRYPOINT ["java", "@/app/member.options", "-XX:+UseTransparentHugePages", "-Xlog:pagesize=off", \
    "-Djava.library.path=/app/native", "-XX:SharedArchiveFile=/app/member.jsa", "-Xlog:cds=off", \
    "-Xlog:cds+dynamic=off", "@/app/class-path", "io.ratiskv.deploy.PodMain"]
