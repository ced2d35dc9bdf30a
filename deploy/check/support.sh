# The namespaces, releases and writer that the steps of ./run share.

namespace=ratis-kv-check
apps="$namespace-apps"
chart="$checkout/deploy/helm/ratis-kv"
work="$checkout/deploy/target/kubernetes-check"
# Seconds for any one wait. All nodes may share two cores.
timeout=900

k() { kubectl --namespace "$namespace" "$@"; }
h() { helm --namespace "$namespace" "$@"; }
# kvctl POD ARGUMENT...
kvctl() { k exec "$1" -c kv -- java @/app/kvctl "${@:2}" --timeout=60s; }
fail() { echo "FAILED: $*" >&2; exit 1; }

await() {
    local end=$((SECONDS + timeout))
    until "$@" > "$work/awaited" 2>&1; do
        ((SECONDS < end)) || fail "timed out: $*: $(tail -n 5 "$work/awaited")"
        sleep 2
    done
}

# prints PATTERN COMMAND...: whether the command succeeds, and its output matches.
prints() {
    local output
    output="$("${@:2}" 2>&1)" && grep -qE -- "$1" <<< "$output" || { echo "$output" >&2; return 1; }
}
expect() { prints "$@" || fail "'${*:2}' did not succeed with '$1'"; }

# expect_refusal JOB PATTERN COMMAND...: the command fails, and the log of this hook says why.
expect_refusal() {
    if "${@:3}" > "$work/refusal" 2>&1; then fail "'${*:3}' was not refused"; fi
    expect "$2" k logs "job/$1"
}

create_namespace() {
    kubectl create namespace "$1"
    kubectl label namespace "$1" ratis-kv/check=true pod-security.kubernetes.io/{enforce,warn}=restricted "${@:2}"
    await kubectl --namespace "$1" get serviceaccount/default configmap/kube-root-ca.crt
}

set_up() {
    mkdir -p "$work"
    if [[ -z "$(kubectl get namespace "$namespace" --ignore-not-found -o name)" ]]; then
        rm -rf "${work:?}"/*
        create_namespace "$namespace"
        create_namespace "$apps" ratis-kv/client=true
        k create secret generic archive --from-env-file="$archive"
        touch "$work/acknowledged"
    elif [[ ! -e "$work/acknowledged" ]]; then
        fail "the namespace $namespace exists, and is not from a run of this checkout"
    fi
    trap tear_down EXIT
}

tear_down() {
    local status=$?
    set +e
    [[ -z "${forwarding:-}" ]] || kill "$forwarding"
    if ((status != 0)); then
        echo "=== the step $step failed" >&2
        kubectl get pods --all-namespaces -o wide | grep -E '^(NAMESPACE|ratis-kv-check)' >&2
        k logs --selector app.kubernetes.io/name=ratis-kv-hook --prefix --tail=15 >&2
        k get events --field-selector type=Warning --sort-by=.lastTimestamp | tail -n 15 >&2
    fi
    [[ -n "$keep" ]] || kubectl delete namespace --selector ratis-kv/check=true --timeout="${timeout}s"
    exit "$status"
}

# values RELEASE TOPIC [YAML]: sets or removes one of the files of values with which the release is deployed.
values() {
    mkdir -p "$work/$1"
    if (($# == 3)); then echo "$3" > "$work/$1/$2.yaml"; else rm -f "$work/$1/$2.yaml"; fi
}

use_image() { values "$1" image "{image: {repository: '${2%:*}', tag: '${2##*:}'}, rollOut: {image: '$image'}}"; }

# Begins the values of a release.
small_release() {
    rm -rf "${work:?}/$1"
    use_image "$1" "$image"
    values "$1" _small "
        memory: 1536Mi
        cpu: 50m
        storage: {quota: 512Mi, size: 2Gi}
        antiAffinity: preferred
        rollOut: {minReadySeconds: 5}
        networkPolicy: {archiveEgress: [{}]}
        # These pods live for minutes, and the optimizing compiler would double the CPU time that they need.
        extraEnv: &frugal [{name: JAVA_TOOL_OPTIONS, value: '-XX:TieredStopAtLevel=1'}]
        gateway: {cpu: 50m, extraEnv: *frugal}
        backup: {schedule: '0 0 29 2 *', keep: 2, size: 2Gi}"
}

# with_values RELEASE HELM_COMMAND...
with_values() {
    local file options=()
    for file in "$work/$1/_small.yaml" "$work/$1"/[a-z]*.yaml; do options+=(--values "$file"); done
    h "${@:2}" "$1" "$chart" "${options[@]}"
}

deploy() { with_values "$1" upgrade --install --wait --timeout="${timeout}s" --hide-notes "${@:2}" > /dev/null; }
is_installed() { [[ -n "$(h list --deployed --failed --short --filter "^$1\$")" ]]; }
is_secured() { [[ -e "$work/kv/security.yaml" ]]; }
members_of() { echo "app.kubernetes.io/name=ratis-kv,ratis-kv/cluster=$1"; }
of_pods() { k get pods --selector "$(members_of "$1")" -o "jsonpath={.items[*]$2}"; }

# expect_restarted RELEASE UIDS: none of these pods is left.
expect_restarted() {
    local pod
    for pod in $(of_pods "$1" .metadata.uid); do
        [[ "$2" != *"$pod"* ]] || fail "a pod of $1 was not restarted"
    done
}

# Renders the manifests of kv without Helm's access to the cluster: render OPTION...
render() { with_values kv template "$@"; }
applied_job() { k get statefulset kv -o 'jsonpath={.metadata.annotations.ratis-kv/roll-out}'; }
dry_run() { k apply --dry-run=server --selector app.kubernetes.io/name=ratis-kv "$@"; }

# apply_rendered client|server OPTION...: applies them as the manual does, and returns when all members have the change.
apply_rendered() {
    local side=() job members count
    [[ "$1" == client ]] || side=(--server-side --force-conflicts)
    render "${@:2}" > "$work/rendered.yaml"
    dry_run "${side[@]}" -f "$work/rendered.yaml" > /dev/null
    k apply "${side[@]}" -f "$work/rendered.yaml" > /dev/null
    job="$(applied_job)"
    [[ -n "$job" ]] || fail "the StatefulSet names no Job"
    members="$(k get statefulset kv -o 'jsonpath={.spec.replicas}')"
    k wait "job/$job" --for=delete --timeout="${timeout}s"
    k wait "job/$job-apply" --for=delete --timeout="${timeout}s"
    for count in updatedReplicas readyReplicas; do
        k wait statefulset/kv --for="jsonpath={.status.$count}=$members" --timeout=2m
    done
}

count_members() { kvctl kv-0 member list -o json | grep -oE '"kv-[0-9]+"' | sort -u | wc -l; }

# Deletes the cluster kv with its data, however it was deployed.
remove_cluster() {
    in_apps delete pod writer --ignore-not-found
    k delete job backup-now --ignore-not-found
    if is_installed kv; then uninstall kv; fi
    local kinds
    for kinds in statefulset,job pod service,configmap,serviceaccount,role,rolebinding,networkpolicy,pdb,pvc; do
        k delete "$kinds" --selector ratis-kv/cluster=kv --timeout="${timeout}s" > /dev/null
    done
    rm -rf "${work:?}/kv"
    : > "$work/acknowledged"
}

uninstall() {
    h uninstall "$1" --wait --timeout="${timeout}s"
    k wait pods --selector "$(members_of "$1")" --for=delete --timeout="${timeout}s"
}
delete_volumes() { k delete pvc --selector "$(members_of "$1")" --timeout="${timeout}s"; }

# all_ready RELEASE
all_ready() { [[ "$(of_pods "$1" '.status.conditions[?(@.type=="Ready")].status}{.items[*].metadata.deletionTimestamp')" == "True True True" ]]; }

# Gives the release kv a new archive.
new_archive() {
    echo "$(sed -n 's/^ARCHIVE_TARGET=//p' "$archive")/$(date +%s)-$RANDOM" > "$work/target"
    values kv archive "archive: {enabled: true, target: '$(< "$work/target")', secret: archive}"
}

# accept_restore RELEASE: the recovered cluster must be paused until then.
accept_restore() {
    expect 'messages are delivered again' kvctl "$1-0" restore accept
}

# Returns when the archive has every write that was acknowledged so far.
complete_archive() {
    k exec deployment/kv-archiver -- java @/app/kvctl archive run "$(< "$work/target")" --once --endpoints=kv:7100 --timeout=60s
}

# issue member|user NAME NAMESPACE: creates the Secret NAME-tls.
issue() {
    local hosts=() service="$2.$3.svc" pods="*.$2-headless.$3.svc"
    [[ -d "$work/certificates" ]] || "$checkout/bin/kvctl" cert init --directory "$work/certificates" > /dev/null
    [[ "$1" == user ]] || hosts=(--host "$pods,$pods.cluster.local,$2,$2.$3,$service,$service.cluster.local")
    "$checkout/bin/kvctl" cert issue "$1" "$2" "${hosts[@]}" --kubernetes --directory "$work/certificates" |
        kubectl --namespace "$3" apply -f -
}

# Begins the values of a release that recovers the data of kv: recovered_release RELEASE MODE [FIELDS OF recovery]
recovered_release() {
    small_release "$1"
    values "$1" cluster "clusterId: $1-$RANDOM"
    [[ ! -e "$work/kv/jvm.yaml" ]] || cp "$work/kv/jvm.yaml" "$work/$1"
    values "$1" recovery "recovery: {mode: $2, source: {target: '$(< "$work/target")', secret: archive}, ${3:-}}"
    if is_secured; then
        issue member "$1" "$namespace"
        values "$1" security "security: {enabled: true, secrets: {members: $1-tls}}"
    fi
}

open_toolbox() {
    with_values kv template --show-only templates/toolbox.yaml --set toolbox.enabled=true "$@" | k apply -f -
    k wait pod/kv-toolbox --for=condition=Ready --timeout="${timeout}s"
}

# forward OBJECT PORT: sets $port to a local port that leads there.
forward() {
    [[ -z "${forwarding:-}" ]] || kill "$forwarding"
    : > "$work/forward"
    kubectl --namespace "$namespace" port-forward --address 127.0.0.1 "$1" ":$2" > "$work/forward" 2>&1 &
    forwarding=$!
    await grep -q Forwarding "$work/forward"
    port="$(sed -n '1s/.*127.0.0.1:\([0-9]*\).*/\1/p' "$work/forward")"
}

in_apps() { kubectl --namespace "$apps" "$@"; }
has_writer() { [[ -n "$(in_apps get pod writer --ignore-not-found -o name)" ]]; }

# start_writer [tls|login]: in another namespace, through the Service's full name.
start_writer() {
    ! has_writer || return 0
    if [[ ! -f "$work/writer.jar" ]]; then
        # This builds the jars if necessary.
        "$checkout/bin/kvctl" --version > /dev/null
        javac --release 25 -proc:none -cp "$checkout/cli/target/lib/*" -d "$work/classes" \
            "$checkout/deploy/src/test/java/io/ratiskv/deploy/SteadyWriter.java"
        jar --create --file "$work/writer.jar" -C "$work/classes" .
        in_apps create configmap writer --from-file="$work/writer.jar"
    fi
    local restricted='securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}'
    in_apps apply -f - << END
apiVersion: v1
kind: Pod
metadata: {name: writer}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, runAsUser: 10001, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: writer
      image: $image
      imagePullPolicy: IfNotPresent
      command: [java, "@/app/hook.options", -cp, "/writer/writer.jar:/app/lib/*", io.ratiskv.deploy.SteadyWriter,
                "kv.$namespace.svc.cluster.local:7100", ${1:+/$1}]
      volumeMounts: [{name: writer, mountPath: /writer}, {name: tls, mountPath: /tls}, {name: login, mountPath: /login}]
      $restricted
    - name: shell
      image: busybox:1.37
      command: [sleep, "2147483647"]
      $restricted
  volumes:
    - {name: writer, configMap: {name: writer}}
    - {name: tls, secret: {secretName: admin-tls, optional: true}}
    - name: login
      projected:
        sources:
          - serviceAccountToken: {path: token, audience: kv.$namespace.svc}
          - configMap: {name: kv-members-ca, optional: true}
END
    await has_written_more_than 0
}

written() { in_apps logs writer -c writer | grep -c '^acknowledged'; }
has_written_more_than() { (($(written) > $1)); }

# Records the acknowledged writes. None may have failed.
read_writer() {
    in_apps logs writer -c writer > "$work/writer.log"
    if grep '^failed' "$work/writer.log" >&2; then fail "writes have failed"; fi
    sed -n 's/^acknowledged //p' "$work/writer.log" | sort -u - "$work/acknowledged" -o "$work/acknowledged"
}

stop_writer() {
    read_writer
    in_apps delete pod writer
}

# expect_all_writes RELEASE
expect_all_writes() {
    kvctl "$1-0" range writes/ --prefix --keys-only -o simple | sort > "$work/found"
    local lost
    lost="$(comm -23 "$work/acknowledged" "$work/found" | wc -l)"
    ((lost == 0)) || fail "$1 lacks $lost acknowledged writes"
    note="${note:+$note; }$1 has all $(wc -l < "$work/acknowledged") acknowledged writes"
}

# The writer still makes progress, and has lost nothing.
expect_working_writer() {
    await has_written_more_than "$(written)"
    read_writer
    expect_all_writes kv
}

# need_cluster [IMAGE]: the release kv runs with backups, an archiver and gateways, and the writer writes to it.
need_cluster() {
    is_installed kv || install_cluster "${1:-$image}"
    if is_secured; then start_writer tls; else start_writer; fi
}

install_cluster() {
    small_release kv
    use_image kv "$1"
    values kv features '{backup: {enabled: true}, gateway: {enabled: true}}'
    new_archive
    deploy kv
}

# As need_cluster, also after a promotion has sealed the archive.
need_archive() {
    need_cluster
    if [[ ! -e "$work/kv/archive.yaml" ]]; then
        new_archive
        deploy kv
    fi
    await k exec deployment/kv-archiver -- java @/app/kvctl archive show "$(< "$work/target")"
}
