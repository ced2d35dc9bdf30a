# The steps of ./run. Each follows a procedure of docs/operate/kubernetes.md, docs/operate/kubernetes-recovery.md or docs/operate/kustomize.md.

# From the chart, the image and the hooks of the last release to this build's, with the same values.
step_chart_upgrade() {
    if [[ -z "$previous_chart" ]]; then
        note='SKIPPED, because --previous-chart is not given'
        return
    fi
    local before
    remove_cluster
    chart="$previous_chart" image="$previous" install_cluster "$previous"
    start_writer
    before="$(of_pods kv .metadata.uid)"
    use_image kv "$image"
    deploy kv
    all_ready kv || fail "the upgrade returned before the members were ready"
    expect_restarted kv "$before"
    expect "^($image ?)+\$" of_pods kv '.spec.containers[*].image'
    expect 'commits writes' h test kv --logs
    back_up
    await k exec deployment/kv-archiver -- java @/app/kvctl archive show "$(< "$work/target")" --max-age 45s
    expect_working_writer
    remove_cluster
}

# Changes a cluster with `helm template | kubectl apply`, beginning with the manifests of the last release.
step_apply() {
    local before pod console='.spec.containers[0].env[?(@.name=="RATISKV_HTTP_CONSOLE")].value'
    remove_cluster
    image="${previous:-$image}" small_release kv
    chart="${previous_chart:-$chart}" render | k apply -f - > /dev/null
    await all_ready kv
    start_writer

    echo "a new image"
    use_image kv "$image"
    apply_rendered client
    expect "^($image ?){3}\$" of_pods kv '.spec.containers[0].image'

    echo "a setting, and back again"
    apply_rendered client --set 'settings.http\.console=read-only'
    expect '^(read-only ?){3}$' of_pods kv "$console"
    apply_rendered client --no-hooks
    expect '^ *$' of_pods kv "$console"
    all_ready kv || fail "the Job ended before the members were ready"

    echo "a refused change, and five members"
    before="$(of_pods kv .metadata.uid)"
    if render --set members=1 | dry_run -f - > "$work/refusal" 2>&1; then fail "one member was not refused"; fi
    expect 'StatefulSet.* is invalid' cat "$work/refusal"
    render --set clusterId=other | k apply -f - > /dev/null
    await prints 'cannot be renamed' k logs "job/$(applied_job)"
    apply_rendered server --set members=5
    expect '^5$' count_members
    [[ "$(of_pods kv .metadata.uid)" == "$before "* ]] || fail "a refused change or scaling restarted a member"

    echo "three members, while one of them does not start and the Job is late"
    render --set members=5 --set 'settings.raft\.misspelled=1' --show-only templates/members.yaml | k apply -f - > /dev/null
    await prints '^([0-9]+)/\1$' k get statefulset kv -o 'jsonpath={.metadata.generation}/{.status.observedGeneration}'
    k delete pod kv-1
    render --show-only templates/members.yaml > "$work/three.yaml"
    await prints 'raft.misspelled|RAFT_MISSPELLED' k logs kv-1 -c kv
    k apply -f "$work/three.yaml" > /dev/null
    for pod in kv-3 kv-4; do await prints 'delays its stop' k logs "$pod" -c kv; done
    await has_written_more_than "$(($(written) + 50))"
    expect 'kv-3 kv-4' of_pods kv .metadata.name
    apply_rendered server
    expect '^3$' count_members
    await all_ready kv
    expect_working_writer
    remove_cluster
}

# The writer logs in as its service account. An upgrade removes its grant, and rendered manifests restore it.
step_login() {
    local before
    remove_cluster
    small_release kv
    issue member kv "$namespace"
    values kv login "{members: 1,
        security: {enabled: true, serviceAccountLogin: true, secrets: {members: kv-tls}}}"
    grant_writer read-write
    deploy kv
    k get secret kv-tls -o 'jsonpath={.data.ca\.crt}' | base64 -d > "$work/ca.crt"
    in_apps create configmap kv-members-ca --from-file="$work/ca.crt" --dry-run=client -o yaml | in_apps apply -f -
    start_writer login
    read_writer

    before="$(of_pods kv .metadata.uid)"
    grant_writer read
    deploy kv
    await prints '^failed.*PermissionDenied' in_apps logs writer -c writer --tail=1
    [[ "$(of_pods kv .metadata.uid)" == "$before" ]] || fail "a change of apply.file restarted the member"

    uninstall kv
    grant_writer read-write
    apply_rendered client --set rollOut.mode=apply
    expect read-write kvctl kv-0 export
    await has_written_more_than "$(written)"
    expect_all_writes kv
    remove_cluster
}

grant_writer() {
    values kv users "apply: {prune: true, file: '{
        roles: {admin: {cluster: [admin]}, writer: {$1: [writes/*]}},
        users: {admin: {roles: [admin]}, writer: {roles: [writer], service-accounts: [$apps/default]}}}'}"
}

# An application's chart with two stores, through an upgrade.
step_parent() {
    local parent="$work/shop" store before
    rm -rf "$parent"
    mkdir -p "$parent/charts"
    cp -r "$chart" "$parent/charts/"
    printf 'apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies:\n' > "$parent/Chart.yaml"
    for store in orders stock; do
        echo "  - {name: ratis-kv, version: '>=0.0.0-0', alias: $store}" >> "$parent/Chart.yaml"
        echo "$store: {distinctNames: true, members: 1, image: {repository: '${image%:*}', tag: '${image##*:}'},
            memory: 1536Mi, cpu: 50m, storage: {quota: 512Mi, size: 2Gi}, rollOut: {minReadySeconds: 5}}" >> "$parent/values.yaml"
    done
    h upgrade --install shop "$parent" --wait --timeout="${timeout}s"
    for store in orders stock; do kvctl "shop-$store-0" put store "$store"; done
    before="$(of_pods shop-orders .metadata.uid) $(of_pods shop-stock .metadata.uid)"

    h upgrade shop "$parent" --wait --timeout="${timeout}s" --set={orders,stock}.podAnnotations.restarted="at-$RANDOM"
    for store in orders stock; do
        expect_restarted "shop-$store" "$before"
        expect "^$store\$" kvctl "shop-$store-0" get store -o simple
    done
    h test shop --logs
    h uninstall shop --wait --timeout="${timeout}s"
    for store in orders stock; do
        k delete pod "shop-$store-test" --ignore-not-found
        delete_volumes "shop-$store"
    done
}

step_install() {
    need_cluster "${previous:-$image}"
    # Helm has returned, so the cluster must be ready without a wait.
    all_ready kv || fail "the installation returned before the members were ready"
    expect 'commits writes' h test kv --logs
    back_up
    expect_working_writer
}

# In a member's pod, the commands that need metrics read all members, although the network policy closes the HTTP ports.
expect_diagnosis() {
    await prints '"members":3,"unread":0' doctor
    await prints '("lag":[0-9]+.*){3}' top_in_one_line
    kvctl kv-0 plan --measure --for 1s --writes 1 --reads 1 > "$work/plan" 2>&1 || fail "plan failed: $(< "$work/plan")"
    if grep 'no metrics' "$work/plan" >&2; then fail "plan did not measure all members"; fi
}

top_in_one_line() { kvctl kv-0 top --once -o json | tr -d '\n'; }

# The exit code of doctor also depends on the speed of the nodes' disks.
doctor() { kvctl kv-0 doctor -o json || (($? == 1)); }

# Every container gets another garbage collector. The members also start a flight recording, about which a JVM logs to
# standard output. The recoveries of later steps keep these options.
step_jvm_options() {
    need_archive
    local collector='-XX:TieredStopAtLevel=1 -XX:+UseParallelGC' variable
    variable="[{name: JAVA_TOOL_OPTIONS, value: '$collector'}]"
    values kv jvm "{extraEnv: [{name: JAVA_TOOL_OPTIONS, value: '$collector -XX:StartFlightRecording=settings=none'}],
        gateway: {extraEnv: $variable}, tools: {extraEnv: $variable}, backup: {extraEnv: $variable},
        archive: {extraEnv: $variable}}"
    deploy kv
    expect UseParallelGC k logs kv-0 -c kv
    kvctl kv-0 put collector parallel
    [[ "$(kvctl kv-0 get collector -o simple)" == parallel ]] || fail "the output of kvctl has more than the value"
    expect_diagnosis
    expect 'commits writes' h test kv --logs
    back_up
    complete_archive
    expect_working_writer
}

back_up() {
    k delete job backup-now --ignore-not-found
    k create job backup-now --from=cronjob/kv-backup
    await prints 'Complete|Failed' k get job backup-now -o 'jsonpath={.status.conditions[*].type}'
    expect Complete k get job backup-now -o 'jsonpath={.status.conditions[*].type}'
}

step_upgrade() {
    need_cluster "${previous:-$image}"
    local before pod tls=()
    before="$(of_pods kv .metadata.uid)"
    use_image kv "$image"
    values kv restart "podAnnotations: {restarted: '$(date +%s)'}"
    deploy kv
    all_ready kv || fail "the upgrade returned before the members were ready"
    expect_restarted kv "$before"
    expect "^($image ?)+\$" of_pods kv '.spec.containers[*].image'
    expect_diagnosis
    # At least one of the two is a follower, and no member's name resolves here.
    if is_secured; then tls=(--certificates "$work/certificates/users/admin"); fi
    for pod in kv-0 kv-1; do
        forward "pod/$pod" 7100
        "$checkout/bin/kvctl" put outside "$pod" --endpoints "127.0.0.1:$port" --timeout=60s "${tls[@]}"
    done
    note="from ${previous:-the same image}"
    expect_working_writer
}

step_rollback() {
    need_cluster
    local before survivors=0 pod atomic=--rollback-on-failure
    [[ "$(helm version --short)" != v3.* ]] || atomic=--atomic
    before="$(of_pods kv .metadata.uid)"
    expect_refusal kv-prepare 'cannot be renamed' deploy kv --set clusterId=other
    if deploy kv --set fullnameOverride=other 2> "$work/refusal"; then fail "the members were renamed"; fi
    expect 'an empty cluster named other' cat "$work/refusal"
    if deploy kv "$atomic" --set 'settings.raft\.misspelled=1'; then fail "a member started with an unknown setting"; fi
    all_ready kv || fail "the rollback returned before the members were ready"
    for pod in $(of_pods kv .metadata.uid); do
        [[ "$before" != *"$pod"* ]] || survivors=$((survivors + 1))
    done
    ((survivors == 2)) || fail "the failed upgrade restarted $((3 - survivors)) members instead of one"
    expect_working_writer
}

step_lost_volume() {
    need_cluster
    k delete pvc data-kv-0 --wait=false
    k delete pod kv-0
    await all_ready kv
    kvctl kv-0 check
    expect_working_writer
}

# A second release in the namespace, whose worker carries messages from kv.
step_link() {
    need_cluster
    need_depot
    local credentials='' secrets=''
    if is_secured; then credentials=--from-certificates=/secrets/admin-tls secrets=admin-tls; fi
    kvctl kv-0 queue define orders
    kvctl depot-0 queue define incoming
    kvctl kv-0 queue send orders 'order 7'
    values depot workers "workers: {orders: {secrets: [$secrets],
        args: [link, run, '--from=kv:7100', '--to=depot:7100', orders=incoming, $credentials]}}"
    deploy depot
    await prints 'order 7' kvctl depot-0 queue peek incoming
    values depot workers
    expect_working_writer
}

need_depot() {
    ! is_installed depot || return 0
    small_release depot
    # As OpenShift would assign it: the image knows no such user.
    values depot user 'userId: 1000670000'
    deploy depot
}

# Moves the volumes of a release to another namespace, which changes the members' addresses.
step_move() {
    need_depot
    local claim volume policy from="$namespace" to="$namespace-moved"
    kvctl depot-0 put moved yes
    uninstall depot
    create_namespace "$to"
    for claim in data-depot-{0,1,2}; do
        volume="$(k get pvc "$claim" -o 'jsonpath={.spec.volumeName}')"
        policy="$(kubectl get pv "$volume" -o 'jsonpath={.spec.persistentVolumeReclaimPolicy}')"
        kubectl patch pv "$volume" -p '{"spec": {"persistentVolumeReclaimPolicy": "Retain"}}'
        k delete pvc "$claim"
        kubectl patch pv "$volume" -p '{"spec": {"claimRef": null}}'
        kubectl --namespace "$to" apply -f - <<< "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: $claim},
            spec: {volumeName: $volume, accessModes: [ReadWriteOncePod], resources: {requests: {storage: 2Gi}}}}"
        await prints Bound kubectl --namespace "$to" get pvc "$claim"
        kubectl patch pv "$volume" -p "{\"spec\": {\"persistentVolumeReclaimPolicy\": \"$policy\"}}"
    done
    namespace="$to"
    deploy depot --set recovery.mode=relocate
    expect yes kvctl depot-0 get moved
    namespace="$from"
    kubectl delete namespace "$to" --wait=false
}

step_secure() {
    need_archive
    ! is_secured || fail "the cluster is already secured"
    local secrets='enabled: true, secrets: {members: kv-tls, backup: backup-tls}' host="kv.$namespace.svc.cluster.local"
    issue member kv "$namespace"
    issue user backup "$namespace"
    values kv security "security: {$secrets}"
    expect_refusal kv-prepare 'acceptPlaintext first' deploy kv

    values kv security "security: {$secrets, acceptPlaintext: true}"
    values kv port 'gateway: {port: 2479}'
    deploy kv
    expect revision in_apps exec writer -c shell -- wget -qO- --header 'Content-Type: application/json' \
        --post-data '{"key": "YQ=="}' "http://$host:2379/v3/kv/range"
    expect '^0$' k get pods --selector app.kubernetes.io/name=ratis-kv-archiver \
        -o 'jsonpath={.items[*].status.containerStatuses[0].restartCount}'
    expect_working_writer
    kvctl kv-0 role grant admins admin
    kvctl kv-0 user add admin --role admins
    issue user admin "$apps"
    issue user admin "$namespace"
    "$checkout/bin/kvctl" cert issue user admin --directory "$work/certificates" > /dev/null
    stop_writer
    start_writer tls

    values kv security "security: {$secrets}"
    deploy kv
    if h test kv > /dev/null 2>&1; then fail "helm test passed although roles are not enforced"; fi
    kvctl kv-0 security require
    expect 'commits writes' h test kv --logs
    forward service/kv 2479
    local admin="$work/certificates/users/admin"
    expect revision curl -sS --noproxy '*' --max-time 60 --resolve "$host:$port:127.0.0.1" --cacert "$admin/ca.crt" \
        --cert "$admin/tls.crt" --key "$admin/tls.key" --json '{"key": "YQ=="}' "https://$host:$port/v3/kv/range"
    await k exec deployment/kv-archiver -- java @/app/kvctl archive show "$(< "$work/target")" --max-age 45s
    back_up
    expect_diagnosis
    note=''
    expect_working_writer
}

step_scale() {
    need_cluster
    local before
    before="$(of_pods kv .metadata.uid)"
    deploy kv --set members=5
    expect '5 members follow' h test kv --logs
    h rollback kv --wait --timeout="${timeout}s"
    expect '3 members follow' h test kv --logs
    await all_ready kv
    [[ "$(of_pods kv .metadata.uid)" == "$before" ]] || fail "scaling restarted a member"
    k delete pvc data-kv-3 data-kv-4
    expect_working_writer
}

step_grow() {
    need_cluster
    local before claim size
    before="$(of_pods kv .metadata.uid)"
    size="$(k get statefulset kv -o 'jsonpath={.metadata.annotations.ratis-kv/volume-mebibytes}')"
    size="$((size + 1024))Mi"
    values kv size "storage: {size: $size}"
    expect_refusal kv-prepare 'cascade=orphan' deploy kv
    if [[ "$(kubectl get storageclass "$(k get pvc data-kv-0 -o 'jsonpath={.spec.storageClassName}')" \
        -o 'jsonpath={.allowVolumeExpansion}')" == true ]]; then
        for claim in data-kv-{0,1,2}; do
            k patch pvc "$claim" -p "{\"spec\": {\"resources\": {\"requests\": {\"storage\": \"$size\"}}}}"
        done
    else
        note='the storage class cannot expand claims, so only the StatefulSet was replaced'
    fi
    k delete statefulset kv --cascade=orphan
    deploy kv
    [[ "$(of_pods kv .metadata.uid)" == "$before" ]] || fail "growing the volumes restarted a member"
    expect_working_writer
}

# Finds the point before a deletion, restores it as a second release, and copies the keys back. It runs before and
# after the step secure, because the procedures differ.
step_restore() {
    need_archive
    local index prefix="orders-$RANDOM/"
    kvctl kv-0 put "${prefix}7" precious
    read_writer
    kvctl kv-0 del "${prefix}7"
    kvctl kv-0 put "${prefix}later" yes
    complete_archive
    open_toolbox
    index="$(k exec kv-toolbox -- java @/app/kvctl archive show "$(< "$work/target")" --deletions --min-keys 1 |
        sed -n "s|.*${prefix}7.*--to-index ||p")"
    [[ -n "$index" ]] || fail "the deletion was not found in the archive"
    recovered_release aside restore "toIndex: $index"
    deploy aside
    expect "^${prefix}7\$" kvctl aside-0 range "$prefix" --prefix --keys-only -o simple
    expect '^1$' kvctl aside-0 range "$prefix" --prefix --count-only -o simple
    expect_all_writes aside
    accept_restore aside
    if ! is_secured; then
        k exec kv-toolbox -- java @/app/kvctl undo "$prefix" --prefix --endpoints kv:7100 --source aside:7100 --apply \
            --timeout=60s
        expect precious kvctl kv-0 get "${prefix}7"
        kvctl kv-0 del "${prefix}7"
    fi
    k delete pod kv-toolbox
    k exec aside-0 -- java @/app/kvctl dump "$prefix" --timeout=60s |
        k exec -i kv-0 -- java @/app/kvctl load - --format dump --timeout=60s
    expect precious kvctl kv-0 get "${prefix}7"
    uninstall aside
    delete_volumes aside
}

step_standby() {
    need_archive
    recovered_release site standby
    deploy site
    stop_writer
    complete_archive
    sed -i.old 's/mode: standby/mode: promote/' "$work/site/recovery.yaml"
    deploy site
    expect 'commits writes' h test site --logs
    expect_all_writes site
    accept_restore site
    uninstall site
    delete_volumes site
    values kv archive
    deploy kv
}

step_reinstall() {
    need_cluster
    back_up
    stop_writer
    uninstall kv
    open_toolbox --set toolbox.backups=true
    expect '\.backup' k exec kv-toolbox -c shell -- ls /backups
    k delete pod kv-toolbox
    if deploy kv --set recovery.mode=upload,clusterId=other 2> "$work/refusal"; then fail "a restore over volumes was accepted"; fi
    expect 'a restore overwrites no data' cat "$work/refusal"
    deploy kv
    need_cluster
    expect_working_writer
}

step_salvage() {
    need_cluster
    local pod
    stop_writer
    # A linearizable read returns only when this member has all writes.
    expect_all_writes kv
    k delete pvc data-kv-1 data-kv-2 --wait=false
    k delete pod kv-1 kv-2
    debug busybox:1.37 ls /data/member | grep member.properties
    k exec kv-0 -- java @/app/kvctl snapshot salvage - --data-dir /data/member --work /data > "$work/last.backup"
    "$checkout/bin/kvctl" snapshot verify "$work/last.backup"
    uninstall kv
    delete_volumes kv

    values kv cluster "clusterId: kv-$RANDOM"
    values kv archive
    with_values kv install --set recovery.mode=upload
    for pod in kv-{0,1,2}; do
        await k exec "$pod" -c upload -- true
        k exec -i "$pod" -c upload -- sh -c 'cat > /upload/restore.backup && touch /upload/done' < "$work/last.backup"
    done
    await all_ready kv
    accept_restore kv
    need_cluster
    deploy kv
    note=''
    expect_working_writer
}

# debug IMAGE COMMAND...: runs the command beside the member kv-0, with its volumes.
debug() {
    local name="debug-$RANDOM"
    k debug kv-0 --container "$name" --profile restricted --custom "$chart/debug-volumes.json" --image "$1" -- "${@:2}"
    await prints Completed k get pod kv-0 \
        -o "jsonpath={.status.ephemeralContainerStatuses[?(@.name=='$name')].state.terminated.reason}"
    k logs kv-0 -c "$name"
}

# Secures a running cluster of the Kustomize manifests, and deletes its overlay.
step_kustomize() {
    local from="$namespace" tls=(--certificates /etc/ratis-kv/tls)
    namespace="$namespace-kustomize"
    create_namespace "$namespace"
    k apply -f "$checkout/deploy/kustomize/components/backup-job/volume.yaml"
    apply_overlay backup-job
    await prints '^3$' k get statefulset kv -o 'jsonpath={.status.readyReplicas}'
    kvctl kv-0 put greeting hello
    issue member kv "$namespace"
    issue user backup "$namespace"

    apply_overlay securing backup-job
    "$checkout/deploy/roll-out" "$namespace"
    kvctl kv-0 role grant admins admin "${tls[@]}"
    kvctl kv-0 user add admin --role admins "${tls[@]}"
    kvctl kv-0 role grant backup backup "${tls[@]}"
    kvctl kv-0 user add backup --role backup "${tls[@]}"
    # Earlier than the manual says, as the procedure of release 0.3 did. The roll-out must work nevertheless.
    kvctl kv-0 security require "${tls[@]}"
    apply_overlay security backup-job
    "$checkout/deploy/roll-out" "$namespace"
    expect hello kvctl kv-0 get greeting
    expect_diagnosis
    back_up

    kubectl delete -k "$work/kustomize/overlays/check"
    expect Bound k get pvc kv-backups
    kubectl delete namespace "$namespace" --wait=false
    namespace="$from"
}

apply_overlay() {
    local overlay="$work/kustomize/overlays/check"
    cp -r "$checkout/deploy/kustomize" "$work/"
    mkdir -p "$overlay"
    cat > "$overlay/kustomization.yaml" << END
namespace: $namespace
resources: [../three]
components: [$(printf '../../components/%s, ' "$@")]
images: [{name: ratis-kv, newName: '${image%:*}', newTag: '${image##*:}'}]
patches:
  - patch: |-
      {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: kv}, spec: {minReadySeconds: 5,
       template: {spec: {containers: [{name: kv, resources: {requests: {cpu: 50m, memory: 1536Mi}}}]}}}}
END
    kubectl apply -k "$overlay"
}

step_lost_node() {
    if [[ -z "$stop_node" ]]; then
        note='SKIPPED, because --stop-node is not given'
        return
    fi
    need_cluster
    local pod node spared nodes
    spared="$(in_apps get pod writer -o 'jsonpath={.spec.nodeName}')"
    nodes="$(of_pods kv .spec.nodeName | tr ' ' '\n')"
    node="$(sort <<< "$nodes" | uniq -u | grep -vx -m 1 "$spared")" || fail "no node has exactly one member and no writer"
    pod="$(k get pods --selector "$(members_of kv)" --field-selector "spec.nodeName=$node" -o 'jsonpath={.items[0].metadata.name}')"
    $stop_node "$node"
    await has_written_more_than "$(($(written) + 25))"
    kubectl delete node "$node"
    k delete pvc "data-$pod" --wait=false
    k delete pod "$pod" --force --ignore-not-found
    await all_ready kv
    kvctl "$pod" check
    note="$node with $pod"
    expect_working_writer
}
