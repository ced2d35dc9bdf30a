# Run by the Dockerfile. Writes /app/member.jsa, the class archive that halves the CPU time of a member's start. It is
# recorded by a member that leads a second one over TLS, transfers the leadership to it, and stops.
set -euo pipefail
cd "$(mktemp -d)"

# member NUMBER JVM_OPTION [SETTING...]. The heap is small because Java ships no base archive for one of 32 GB or more.
member() {
    exec timeout --foreground --signal=KILL 300 java @/app/member.options -Xmx1g -Djava.library.path=/app/native "$2" \
        @/app/class-path io.ratiskv.server.KvServerMain --cluster.id=kv --member.id="kv-$1" \
        --cluster.peers=kv-0=127.0.0.1:27200/127.0.0.1:27100,kv-1=127.0.0.1:27201/127.0.0.1:27101 \
        --client.listen="127.0.0.1:2710$1" --http.listen="127.0.0.1:2730$1" --storage.min-free-bytes=0 \
        --member.data-directory="$PWD/kv-$1" --security.certificates="$PWD/tls/members/kv-$1" "${@:3}" &> "kv-$1.log"
}

# The base may have no curl.
ready() (
    exec 3<> /dev/tcp/127.0.0.1/27300 && printf 'GET /readyz HTTP/1.0\r\n\r\n' >&3 && read -r -t 10 _ status _ <&3 &&
        [[ "$status" == 200 ]]
)

java @/app/kvctl cert init --directory=tls > /dev/null
for id in kv-0 kv-1; do java @/app/kvctl cert issue member $id --host 127.0.0.1 --directory=tls > /dev/null; done
member 1 -XX:TieredStopAtLevel=1 --raft.election-timeout-min=1m --raft.election-timeout-max=2m &
follower=$!
member 0 -XX:ArchiveClassesAtExit=member.jsa &
leader=$!
while kill -0 $leader && kill -0 $follower && ! ready 2> /dev/null; do sleep 0.2; done

# A truncated archive would crash the JVM.
if ! { kill $leader && wait $leader && mv member.jsa /app; }; then
    echo "WARNING: the image's members will start slowly, because no class archive was created." >&2
    tail -n 20 kv-0.log kv-1.log >&2
fi
kill $follower || true
wait
