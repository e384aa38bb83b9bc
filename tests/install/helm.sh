#!/usr/bin/env bash
# Installs the Helm chart in a real Kubernetes control plane, whose pods kubelet.py runs. Everything is in namespaces without a route to the outside.
# Requires root, helm, kubectl, etcd, kube-apiserver, kube-controller-manager and kube-scheduler. Further arguments select tests.
# The test upgraded needs PREVIOUS, the output directory of an earlier release.
[ $$ = 1 ] || exec unshare --net --pid --fork --mount-proc --kill-child bash "$0" "$@"
. "$(dirname "$0")/lib.sh"
chart=$(echo "$artifacts"/tsdb-*.tgz)
export KUBECONFIG=$work/kubeconfig HOME=$work no_proxy='*'

eventually() {
    local deadline=$((SECONDS + 400))
    until ("$@") > output 2>&1; do
        [ $SECONDS -lt $deadline ] || fail "$*: $(tail -n 15 output ./*.log pods/*/log)"
        sleep 3
    done
}

start_control_plane() {
    mount -t tmpfs tmpfs /run
    ip -batch - <<< $'link set lo up\nlink add pods address 02:00:00:00:00:01 up type bridge\naddress add 10.1.0.1/24 dev pods'
    ip address add fd01::1/24 dev pods nodad
    mkdir -m 777 shared
    openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out crt -subj /CN=test -addext subjectAltName=IP:127.0.0.1,DNS:tsdb 2> /dev/null
    echo test,test,1,system:masters > tokens
    echo '{apiVersion: v1, kind: Config, current-context: a, contexts: [{name: a, context: {cluster: a, user: a}}], users: [{name: a, user: {token: test}}],
        clusters: [{name: a, cluster: {server: "https://127.0.0.1:6443", certificate-authority: crt}}]}' | install -m 600 /dev/stdin kubeconfig
    etcd --unsafe-no-fsync &> etcd.log &
    kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 10.1.0.1 --tls-cert-file crt --tls-private-key-file key \
        --token-auth-file tokens --service-account-issuer test --service-account-key-file key --service-account-signing-key-file key \
        --authorization-mode RBAC --disable-admission-plugins TaintNodesByCondition --feature-gates PodTopologyLabelsAdmission=true &> apiserver.log &
    eventually kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
    local flags=(--kubeconfig kubeconfig --secure-port 0 --leader-elect=false)
    kube-controller-manager "${flags[@]}" --controllers statefulset,disruption,persistentvolume-binder,garbagecollector &> controllers.log &
    kube-scheduler "${flags[@]}" &> scheduler.log &
    {
        for i in {1..12}; do
            echo "---
                {apiVersion: v1, kind: Node, metadata: {name: m$i, labels: {kubernetes.io/hostname: m$i, topology.kubernetes.io/zone: z$((i % 3))}},
                status: {allocatable: {cpu: 8, memory: 32Gi, pods: 10}}}"
        done
        echo "---
            {apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner, allowVolumeExpansion: true,
            metadata: {name: disk, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}}"
        for i in {1..24}; do
            echo "---
                {apiVersion: v1, kind: PersistentVolume, metadata: {name: v$i},
                spec: {storageClassName: disk, capacity: {storage: 100Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /unused}}}"
        done
        echo "---
            {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: servicemonitors.monitoring.coreos.com},
            spec: {group: monitoring.coreos.com, scope: Namespaced, names: {plural: servicemonitors, kind: ServiceMonitor},
            versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}}"
    } | kubectl create -f - > /dev/null
    python3 "$here/kubelet.py" "$artifacts/container/$architecture" &
}

secret() { kubectl get secret "$1-credentials" -o "jsonpath={.data.$2}" | base64 -d; }
in_pod() { sh "pods/$1/exec" /etc/tsdb/node.sh tsdb "${@:2}"; }
address_of() { awk -v pod="$1" '$2 == pod { print $1 ~ /:/ ? "[" $1 "]" : $1 }' hosts; }
call() { curl -fsS -m 30 --cacert crt --cert crt --key key --connect-to "::$(address_of "$1"):" -H "Authorization: Bearer $token" "${@:2}"; }
are_ready() { [ "$(kubectl get pods -o json | jq '[.items[] | select(.metadata.deletionTimestamp | not) | .status.conditions[]?
    | select(.type == "Ready" and .status == "True")] | length')" = "$1" ]; }
status_has() { call tsdb-1-0 http://tsdb:9201/api/v1/status/cluster | jq -e ".data | ., ($1)"; }
evict() { kubectl create --raw "/api/v1/namespaces/default/pods/$1/eviction" -f - <<< '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"'"$1"'"}}'; }
uninstall() { helm uninstall "$1"; eventually expect 'No resources' kubectl get pods; }
is_rolled_out() { kubectl rollout status statefulset --timeout 1s; }

# The API server cannot reach kubelet.py, so a job's command is authorized there, and then run directly.
run_backup() {
    local job command
    job=$(kubectl get cronjob "$1-backup-$2" -o json | jq .spec.jobTemplate.spec.template)
    jq '.apiVersion = "v1" | .kind = "Pod" | .metadata.name = "job"' <<< "$job" | kubectl create --dry-run=server -f -
    mapfile -t command < <(jq -r '.spec.containers[0] | .command[], .args[]' <<< "$job")
    expect 'no preferred addresses' echo "$(kubectl --as "system:serviceaccount:default:$1-backup" "${command[@]:1}" 2>&1)"
    mapfile -t command < <(jq -r '.spec.containers[0].args[]' <<< "$job")
    eventually sh "pods/$1-$2-$3/exec" "${command[@]}"
}

single() {
    local url=https://tsdb:9443 founder=one-1-0.one-nodes.default.svc.cluster.local:9202
    kubectl create secret tls certificate --cert crt --key key
    helm install one "$chart" --set image.repository=tsdb,tls.secretName=certificate,serviceMonitor.enabled=true,tier.url=/tmp/tier \
        --set settings.Storage.Retention=90d,settings.Tls.ClientAuthority=/etc/tsdb-tls/tls.crt,podLabels.network=ipv6
    eventually are_ready 1
    token=$(secret one metrics) expect '# TYPE' call one-1-0 $url/metrics
    token=$(in_pod one-1-0 token create agent --allow write) call one-1-0 $url/write -d 'room value=21.5'
    token=$(secret one admin)
    expect /tmp/tier call one-1-0 $url/api/v1/status/flags
    expect 90d call one-1-0 $url/api/v1/status/flags

    echo "== The server becomes a cluster"
    helm upgrade one "$chart" --reuse-values --set cluster.groups=1
    eventually kubectl get pod one-1-2
    kubectl delete pod one-1-0
    eventually are_ready 3

    echo "== The founder loses its volume"
    kill -KILL "$(< pods/one-1-0/pid)"
    rm -r pods/one-1-0/data/tsdb
    eventually grep "tsdb cluster remove $founder" pods/one-1-0/log
    in_pod one-1-1 cluster remove $founder
    eventually expect 21.5 call one-1-0 $url/api/v1/query -d 'query=last_over_time(room[1h])'
    eventually are_ready 3

    echo "== One eviction at a time; uninstalling does not wait for the drain timeout"
    eventually evict one-1-1
    expect 'disruption budget' echo "$(evict one-1-2 2>&1)"
    uninstall one
}

restored() {
    local url=http://tsdb:9201 pod values=image.repository=tsdb,cluster.groups=2,backup.url=/shared/backups,backup.keep=1,tier.url=/shared/tier
    helm install two "$chart" --set $values,serviceAccount.mountToken=true,serviceAccount.discovery=cluster
    token=$(secret two admin)
    eventually are_ready 6
    kubectl auth can-i watch endpointslices --all-namespaces --as system:serviceaccount:default:two
    eventually expect '"shards":512' in_pod two-1-0 cluster status --json
    eventually call two-1-0 "$url/write?precision=s" -d "$(seq -f "load,series=%g value=1" 30; seq -f "load,old=%g value=1 $((EPOCHSECONDS - 9000000))" 30)"
    for pod in two-{1,2}-{0..2}; do in_pod "$pod" tier sync > /dev/null; done
    run_backup two 1 0
    run_backup two 1 2
    expect 'Deleted backup' cat output
    run_backup two 2 1

    echo "== The volumes grow, and no pod stops"
    kubectl get pods -o 'jsonpath={.items[*].metadata.uid}' > uids
    expect 'Enlarging the volumes' echo "$(helm upgrade two "$chart" --reuse-values --set storage.size=200Gi 2>&1)"
    kubectl get pvc -l app.kubernetes.io/instance=two -o name | xargs kubectl patch -p '{"spec":{"resources":{"requests":{"storage":"200Gi"}}}}'
    kubectl delete statefulset -l app.kubernetes.io/instance=two --cascade=orphan
    helm upgrade two "$chart" --reuse-values --set storage.size=200Gi
    eventually is_rolled_out
    expect "$(< uids)" kubectl get pods -o 'jsonpath={.items[*].metadata.uid}'

    echo "== All volumes are lost, and the second group's restore is late"
    uninstall two
    rm -r pods/two-*
    mv shared/backups/2 shared/late
    helm install two "$chart" --set $values,restore.url=/shared/backups
    token=$(secret two admin)
    eventually test -e pods/two-2-1/data/tsdb/cluster/member
    expect 'No backup was made' echo "$(sh pods/two-2-1/exec /etc/tsdb/node.sh backup /shared/backups/2 2>&1)"
    mv -T shared/late shared/backups/2
    eventually are_ready 6
    for pod in two-{1,2}-{0..2}; do eventually expect '"60"' call "$pod" $url/api/v1/query -d 'query=count(last_over_time(load[1y]))'; done
    eventually in_pod two-2-2 cluster verify
    expect 'Nothing was restored' sh pods/two-2-0/exec /etc/tsdb/node.sh restore /shared/backups/2
    uninstall two
}

upgraded() {
    local url=http://tsdb:9201 members
    mkdir images
    ln -s "$PREVIOUS/container/$architecture" images/previous
    helm install old "$PREVIOUS"/tsdb-*.tgz --set image.repository=tsdb,image.tag=previous,cluster.groups=1
    token=$(secret old admin)
    eventually are_ready 3
    eventually call old-1-0 $url/write -d 'room value=21.5'
    members=$(cat pods/old-1-*/data/tsdb/cluster/member)

    helm upgrade old "$chart" --reuse-values --set image.tag=next
    eventually is_rolled_out
    expect old-1-2:9202 in_pod old-1-0 cluster status --json

    echo "== The members take their full names"
    helm upgrade old "$chart" --reuse-values --set "extraEnv[0].name=TSDB__Cluster__Advertise,extraEnv[0].value=\$(ADVERTISE)"
    eventually is_rolled_out
    expect "$members" cat pods/old-1-*/data/tsdb/cluster/member
    eventually expect '"missing":[]' in_pod old-1-0 cluster status --json
    expect old-1-2.old-nodes in_pod old-1-0 cluster status --json
    expect 21.5 call old-1-1 $url/api/v1/query -d 'query=last_over_time(room[1h])'
    eventually call old-1-0 $url/write -d 'room value=22'
    uninstall old
}

sharded() {
    local url=http://tsdb:9201 writes=0 deadline pod
    helm install tsdb "$chart" --set image.repository=tsdb,cluster.groups=3,cluster.spread=zone
    token=$(secret tsdb admin)
    eventually are_ready 9
    eventually status_has '.moves == [] and all(.groups[]; .shards >= 341) and ([.nodes[] | [.group, .zone]] | unique | length) == 9'
    for pod in tsdb-{1..3}-{0..2}; do eventually call "$pod" $url/write -d "$(seq -f "load,write=0,series=%g value=1" 30)"; done

    echo "== An upgrade in the worst order: all pods are asked to stop at once, and no write may fail"
    helm upgrade tsdb "$chart" --reuse-values --set image.tag=next,cluster.create=false
    kubectl delete pods --all --wait=false
    deadline=$((SECONDS + 900))
    until are_ready 9; do
        [ $SECONDS -lt $deadline ] || fail "the upgrade is stuck: $(tail pods/*/log)"
        for pod in tsdb-{1..3}-{0..2}; do ! call "$pod" -m 2 $url/-/ready &> /dev/null || break; done
        writes=$((writes + 1))
        call "$pod" $url/write -d "$(seq -f "load,write=$writes,series=%g value=1" 30)" -w '%{time_total}\n' >> durations \
            || fail "write $writes: $(tail pods/*/log)"
        sleep 2
    done
    expect "\"$((30 * (writes + 1)))\"" call tsdb-3-0 $url/api/v1/query -d 'query=count(last_over_time(load[1h]))'
    echo "$writes writes succeeded, the slowest in $(sort -n durations | tail -n 1) s. The hooks waited for:"
    grep -ho 'cannot stop yet.*nodes.$' pods/tsdb-*/log | sort | uniq -c
}

start_control_plane
[ $# -gt 1 ] || set -- "$1" single restored ${PREVIOUS:+upgraded} sharded
for test in "${@:2}"; do "$test"; done
echo "The Helm chart works."
