# Two shard groups of three nodes. docs/sharding.md has the commands.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: tsdb # also in dnsConfig of kubernetes.yaml
resources: [kubernetes.yaml]
images:
  - { name: tsdb, newName: registry.example.org/tsdb, newTag: 0.4.0 }
configMapGenerator:
  - { name: tsdb-start, files: [start.sh] }
