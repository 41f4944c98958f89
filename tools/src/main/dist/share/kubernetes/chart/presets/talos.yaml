# For Talos Linux with cluster.network.cni.name set to none. Not tested on Talos.
env:
  # Talos's default cluster.network.podSubnets.
  IPALLOC_RANGE: 10.244.0.0/16
# Talos does not start a container that requests SYS_MODULE.
loadKernelModules: false
