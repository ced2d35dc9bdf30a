version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # These parse outside input, and users cannot replace the shaded copies, so no other update may delay them.
      input-parsers:
        patterns: ["io.netty:*", "com.fasterxml.jackson*", "org.bouncycastle:*", "com.google.protobuf:*", "io.vertx:*"]
      # Ratis' copies of Netty, gRPC and protobuf. An update may need a newer Ratis, so it must not delay the others.
      embedded-in-ratis:
        patterns: ["org.apache.ratis:ratis-thirdparty-*"]
      others:
        patterns: ["*"]
        update-types: [minor, patch]
    # pom.xml gives the reason for each of these.
    ignore:
      - dependency-name: net.jqwik:*
      - dependency-name: com.google.errorprone:*
      - dependency-name: org.junit:junit-bom
        update-types: ["version-update:semver-major"]
      # Updated by hand, in a commit of its own; see docs/internals/ratis.md.
      - dependency-name: org.apache.ratis:ratis-client
      - dependency-name: org.apache.ratis:ratis-common
      - dependency-name: org.apache.ratis:ratis-grpc
      - dependency-name: org.apache.ratis:ratis-metrics-*
      - dependency-name: org.apache.ratis:ratis-proto
      - dependency-name: org.apache.ratis:ratis-server*
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
