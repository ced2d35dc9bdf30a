name: Kubernetes

on:
  schedule:
    - cron: '47 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  IMAGE: ratis-kv:check
  # Release 0.7
  PREVIOUS_RELEASE: 5b9377a6870ad75b9589e9c8837f9129f36fe7de

jobs:
  check:
    name: ./check kubernetes with Helm ${{ matrix.helm }}
    strategy:
      fail-fast: false
      matrix:
        helm: ['3.19', '4.2']
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    defaults:
      run:
        # Activates the environment of micromamba.
        shell: bash -leo pipefail {0}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v3
        with:
          environment-name: check
          create-args: kubernetes-helm=${{ matrix.helm }} seaweedfs=4.18
          condarc: |
            channels: [conda-forge]
      - name: Start the cluster
        # The runner provides kind and kubectl.
        run: |
          sudo sysctl fs.inotify.max_user_instances=1024
          kind create cluster --kubeconfig "$RUNNER_TEMP/kubeconfig" --wait 5m --config - << END
          apiVersion: kind.x-k8s.io/v1alpha4
          kind: Cluster
          nodes: [{role: control-plane}, {role: worker}, {role: worker}, {role: worker}]
          END
      - name: Build and load the images
        run: |
          git worktree add "$RUNNER_TEMP/previous" "$PREVIOUS_RELEASE"
          "$RUNNER_TEMP/previous/bin/build" deploy/release
          docker build --tag ratis-kv:previous "$RUNNER_TEMP"/previous/deploy/release/target/quick/ratis-kv-*/
          kind load docker-image ratis-kv:previous
          echo PREVIOUS_IMAGE=ratis-kv:previous >> "$GITHUB_ENV"
          bin/build deploy/release
          docker build --tag "$IMAGE" deploy/release/target/quick/ratis-kv-*/
          # Fails if the class archive is missing or unusable.
          docker run --rm --entrypoint java "$IMAGE" -Xshare:on -XX:SharedArchiveFile=/app/member.jsa @/app/class-path -version
          kind load docker-image "$IMAGE"
      - name: Start an S3 server that the pods can reach
        run: |
          cd "$RUNNER_TEMP"
          address="$(docker network inspect kind | jq -r '.[0].IPAM.Config[].Gateway // empty | select(contains("."))')"
          echo '{"identities": [{"name": "check", "credentials": [{"accessKey": "check", "secretKey": "check"}],
            "actions": ["Admin", "Read", "Write", "List"]}]}' > users.json
          mkdir s3
          nohup weed server -dir=s3 -ip="$address" -master.volumeSizeLimitMB=64 -volume.max=20 -s3 -s3.config=users.json > s3.log 2>&1 &
          curl -fsS --retry 60 --retry-delay 2 --retry-all-errors -X PUT --aws-sigv4 aws:amz:us-east-1:s3 --user check:check \
            -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "http://$address:8333/check"
          printf '%s\n' ARCHIVE_TARGET=s3://check/archives "AWS_ENDPOINT_URL=http://$address:8333" \
            AWS_ACCESS_KEY_ID=check AWS_SECRET_ACCESS_KEY=check > archive.env
      - run: >-
          ./check kubernetes --kubeconfig "$RUNNER_TEMP/kubeconfig" --image "$IMAGE" --previous "$PREVIOUS_IMAGE"
          --previous-chart "$RUNNER_TEMP/previous/deploy/helm/ratis-kv"
          --archive "$RUNNER_TEMP/archive.env" --stop-node 'docker kill' --keep
      - if: failure()
        run: kind export logs "$RUNNER_TEMP/logs"
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: logs-${{ strategy.job-index }}
          path: ${{ runner.temp }}/logs
