# For k3s servers started with --flannel-backend=none --disable-network-policy. Not tested on k3s.
env:
  # k3s's default --cluster-cidr. weaved's default range contains k3s's service range, 10.43.0.0/16.
  IPALLOC_RANGE: 10.42.0.0/16
