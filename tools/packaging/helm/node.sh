#!/usr/bin/env bash
# Runs a server in a container of the Helm chart or the Compose file.
#   node.sh start ARGUMENT...   starts the server, which creates or joins its cluster at the first start
#   node.sh drain SERVICE       returns when the cluster can do without this node, or when the DNS name SERVICE is gone
#   node.sh probe PATH          succeeds if the server responds to PATH with 200
#   node.sh backup URL FLAG...  backs up this node, if it has all samples of its shard group
#   node.sh restore URL FLAG... restores the first pod of a shard group, if it has no data
#   node.sh tsdb ARGUMENT...    runs the command-line tool as an administrator of this node
# A cluster sets TSDB__Cluster__JoinSecret and these variables:
#   GROUP     this node's shard group
#   NODES     the host names of all nodes
#   FOUNDER   the node that creates the cluster if it finds none; may be empty
#   ADVERTISE this node's full host name; optional
#   POD_IP    its IP address; optional
set -euo pipefail
token_file=/tmp/tsdb-local-token

fail() { echo "$1" >&2; exit 1; }
admin() { TSDB_TOKEN=$(< "$token_file") tsdb "$@"; }

# Only a node that has a certificate of the cluster listens on the cluster port.
find_member() {
    local node
    for node in $NODES; do
        if timeout 2 bash -c ": < /dev/tcp/$node/9202" 2> /dev/null; then
            echo "$node"
            return
        fi
    done
    return 1
}

# The first group owns all virtual shards until the first rebalancing.
rebalance_when_complete() {
    until [ "$(admin cluster status --json 2> /dev/null | grep -o '"isInSync":true' | wc -l)" -ge "$(wc -w <<< "$NODES")" ] && admin cluster rebalance; do
        sleep 10
    done
}

start() {
    local token member cluster=$TSDB__DataDirectory/cluster
    if [ -z "${TSDB__Cluster__Zone-unused}" ]; then
        fail "This pod has no label topology.kubernetes.io/zone: cluster.spread=zone needs Kubernetes 1.35 or later."
    fi

    token=$(head -c 33 /dev/urandom | base64)
    (umask 077 && printf %s "$token" > "$token_file")
    set -- "$@" --static-tokens "local:read,admin:$(sha256sum < "$token_file" | cut -d ' ' -f 1)"

    # The image may be older than this script.
    if [[ -n ${GROUP:-} && $(Tsdb.Server --help) == *--cluster-advertise* ]]; then
        # Two pods that have lost their volumes must not form a new cluster while the third, which has the data, is down.
        [ -e "$cluster/member" ] || set -- "$@" --cluster-initial-nodes 3
        # A member keeps its stored addresses, because the quorum would not survive a change on all nodes at once.
        if [[ -n ${ADVERTISE:-} && ! -e $cluster/member ]]; then
            set -- "$@" --cluster-advertise "$ADVERTISE"
            [[ ${POD_IP:-} != *:* ]] || set -- "$@" --cluster-listen '[::]:9202'
        fi
    fi

    # A member needs no cluster flags, and must not wait for another: all nodes may be starting at the same time.
    if [ -z "${GROUP:-}" ] || [ -e "$cluster/member" ]; then
        exec Tsdb.Server "$@"
    fi

    trap exit TERM # process 1 has no default handler
    # A Raft log without a member number is left by a founder that was interrupted.
    until [[ -e $cluster/joining || ! -d $cluster/votes ]] && member=$(find_member); do
        if [[ $HOSTNAME == "$FOUNDER" && ! -e $cluster/joining ]]; then
            [ "$(wc -w <<< "$NODES")" -le 3 ] || { rebalance_when_complete & }
            exec Tsdb.Server "$@" --cluster-init --cluster-group "$GROUP"
        fi
        echo "Waiting for a member of the cluster: $NODES"
        sleep 2
    done
    exec Tsdb.Server "$@" --cluster-join "$member:9202" --cluster-group "$GROUP"
}

# Any other failure means that the node is not serving or that there is no quorum, so waiting would protect nothing.
drain() {
    local reply misses=0
    while ! reply=$(admin cluster drain --if-safe 2>&1); do
        echo "$reply" >> /proc/1/fd/1 || true # Kubernetes does not log the output of hooks
        if getent hosts "$1" > /dev/null; then misses=0; else misses=$((misses + 1)); fi
        [[ $reply == *"cannot stop yet"* && $misses -lt 4 ]] || return 0
        sleep 10
    done
    sleep 5 # until load balancers have stopped sending requests
}

probe() {
    local status
    exec 3<> /dev/tcp/127.0.0.1/9201
    printf 'GET %s HTTP/1.0\r\nHost: localhost\r\n\r\n' "$1" >&3
    read -r _ status _ <&3
    [ "$status" = 200 ]
}

# A restore takes the newest backup of each group, so one that lacks samples would hide the complete ones.
backup() {
    local status
    probe /-/ready || fail "No backup was made: this node is not ready."
    if [ -n "${GROUP:-}" ]; then
        status=$(admin cluster status --json) || true # the first node in it is this one
        [[ $status =~ \"copies\":([0-9]+) && ${BASH_REMATCH[1]} != 0 ]] || fail "No backup was made: shard group $GROUP owns no virtual shards."
        [[ $status == *'"moves":[]'* ]] || fail "No backup was made: virtual shards are moving."
    fi
    admin backup "$TSDB__DataDirectory" "$@"
}

# The other pods of the group copy the first. The file RESTORE marks an interrupted restore.
restore() {
    local data=$TSDB__DataDirectory
    if [[ $HOSTNAME == *-0 && ( -e $data/RESTORE || ! ( -e $data/MANIFEST || -e $data/cluster ) ) ]]; then
        exec tsdb restore "$1" "$data" "${@:2}"
    fi
    echo "Nothing was restored: this pod has data, or is not the first of its group."
}

case ${1:-} in
    start | drain | probe | backup | restore) "$@" ;;
    tsdb) admin "${@:2}" ;;
    *) echo "Usage: $0 start|drain|probe|backup|restore|tsdb ARGUMENT..." >&2; exit 2 ;;
esac
