# For RKE2 servers with `cni: none`. Not tested on RKE2.
env:
  # RKE2's default cluster-cidr. weaved's default range contains RKE2's service range, 10.43.0.0/16.
  IPALLOC_RANGE: 10.42.0.0/16
