#!/usr/bin/env bash
# Creates the images for PodTests in artifacts/chart. Needs "scripts/dev/install.sh image kubernetes old-chart".
#   KVNODE       the kvnode under test, next to its kvctl (default: that of scripts/build-native.sh)
#   KVNODE_OLD   a native kvnode of 0.8.0 to upgrade from (default: the portable build)
set -euo pipefail
cd "$(dirname "$0")/../../../.."
images=artifacts/chart
rm -rf $images
mkdir -p $images
rid=linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')
scripts/package-image.sh "$(dirname "${KVNODE:-artifacts/kvnode-native/kvnode}")" $images/new.tar "$rid"
scripts/package-image.sh "$(dirname "${KVNODE_OLD:-artifacts/old-chart/kvnode/kvnode}")" $images/old.tar "$rid"

# Each pod has a process that keeps its namespaces. Kubernetes' own image for that would come from a registry.
sandbox=$images/layout:sandbox
umoci init --layout $images/layout
umoci new --image $sandbox
tar -C artifacts/kubernetes/debian/bin -cf $images/layer.tar busybox
umoci raw add-layer --image $sandbox $images/layer.tar
umoci config --image $sandbox --config.entrypoint /busybox --config.cmd sleep --config.cmd inf
skopeo copy --quiet oci:$sandbox docker-archive:$images/sandbox.tar:registry.example/sandbox:1
rm -r $images/{layout,layer.tar}
