# A pair of nodes and three coordinators, for Kubernetes 1.30 or later on at least three machines. These files are tested with a
# real control plane, but not with a real kubelet or network plugin. Before you apply them, create the namespace and the secret:
#   kubectl create namespace belay
#   belay link new | kubectl -n belay create secret generic link --from-file=secret=/dev/stdin
apiVersion: v1
kind: ConfigMap
metadata:
  name: belay
  namespace: belay
data:
  # Nodes and coordinators are named after their pods. Host names are fully qualified, because a pod finds its own name in
  # /etc/hosts, whereas DNS may still return the address of its predecessor. Adjust the names if you use another namespace or
  # cluster domain.
  belay.properties: |
    aeron.dir=/dev/shm/belay
    belay.driver.profile=frugal

    belay.link=sealed
    belay.link.secret.file=/run/belay/secret

    belay.node.node-0.id=1
    belay.node.node-0.endpoint=node-0.node.belay.svc.cluster.local:20123
    belay.node.node-0.clients=node-0.node.belay.svc.cluster.local:20125
    belay.node.node-1.id=2
    belay.node.node-1.endpoint=node-1.node.belay.svc.cluster.local:20123
    belay.node.node-1.clients=node-1.node.belay.svc.cluster.local:20125
    # Fits any pod network. Some use tunnels whose MTU the pod's interface does not show.
    belay.wal.mtu=1184

    belay.coordination.members=\
      coordinator-0@coordinator-0.coordinator.belay.svc.cluster.local:9100,\
      coordinator-1@coordinator-1.coordinator.belay.svc.cluster.local:9100,\
      coordinator-2@coordinator-2.coordinator.belay.svc.cluster.local:9100

    belay.markets=BTC-USD,ETH-USD
    belay.market.owner=node-0
    belay.market.standby=node-1
    belay.market.standby.lost=ARBITER
    belay.market.degrade.after=500ms

    # For a third node, as a follower, so that every acknowledged append is on two disks. Also change node.yaml and
    # admin/update-policy.yaml where they say so. For a running cluster, follow the order in manual/guides/followers.md.
    #belay.node.node-2.id=3
    #belay.node.node-2.endpoint=node-2.node.belay.svc.cluster.local:20123
    #belay.node.node-2.clients=node-2.node.belay.svc.cluster.local:20125
    #belay.market.followers=node-0,node-1,node-2
    #belay.market.w.min=2

    # Without this setting, no journal file is ever deleted. Keep the limit well below the volume's size, and store snapshots.
    #belay.journal.retention.bytes=80g

    # Continuous backup. Add the credentials to the secret "link", under the key s3-keys.
    #belay.files.cold=s3://bucket/prefix
    #belay.files.s3.keys.file=/run/belay/s3-keys

    # For the Redis gateways in redis/gateway.yaml: a key-value store, whose market must also be listed in belay.markets, and the
    # markets that they expose as streams. Add the addresses of a third node in the same way.
    #belay.kv.risk.markets=limits
    #belay.node.node-0.kv=node-0.node.belay.svc.cluster.local:20130
    #belay.node.node-1.kv=node-1.node.belay.svc.cluster.local:20130
    #belay.node.node-0.serve=node-0.node.belay.svc.cluster.local:40500
    #belay.node.node-1.serve=node-1.node.belay.svc.cluster.local:40500
    #belay.redis.read.markets=BTC-USD,ETH-USD
    #belay.redis.write.markets=BTC-USD
    #belay.redis.from=node-0.node.belay.svc.cluster.local:40500,node-1.node.belay.svc.cluster.local:40500
