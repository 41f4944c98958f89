# weaved on every node of a cluster: kubectl apply -f weave.yaml
# Generated from ./chart with its default values. See docs/operating/kubernetes.md.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: weave-net
  namespace: kube-system
  labels: {name: weave-net}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: weave-net
  labels: {name: weave-net}
rules:
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [nodes/status]
  verbs: [patch]
# Findings, for `kubectl describe node`.
- apiGroups: [""]
  resources: [events]
  verbs: [create]
# Network policies, the pods they select, and the backends of services.
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list, watch]
- apiGroups: [policy.networking.k8s.io]
  resources: [clusternetworkpolicies]
  verbs: [list, watch]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: [clusternetworkpolicies.policy.networking.k8s.io]
  verbs: [list, watch]
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [namespaces, services]
  verbs: [list, watch]
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: weave-net
  labels: {name: weave-net}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: weave-net
subjects:
- kind: ServiceAccount
  name: weave-net
  namespace: kube-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: weave-net
  namespace: kube-system
  labels: {name: weave-net}
rules:
# The peer-to-node map, the list of safeguards, and the lock for reclaiming the addresses of deleted nodes.
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [weave-net]
  verbs: [get, patch]
- apiGroups: [""]
  resources: [configmaps]
  resourceNames: [kubeadm-config]
  verbs: [get]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [weave-net]
  verbs: [get, patch]
- apiGroups: [""]
  resources: [configmaps]
  verbs: [create]
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: weave-net
  namespace: kube-system
  labels: {name: weave-net}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: weave-net
subjects:
- kind: ServiceAccount
  name: weave-net
  namespace: kube-system
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: weave-net
  namespace: kube-system
  labels: {name: weave-net}
spec:
  minReadySeconds: 5
  # With maxSurge, the new pod starts beside the old one and takes over. Declare no ports: they would prevent it.
  updateStrategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
  selector:
    matchLabels: {name: weave-net}
  template:
    metadata:
      labels: {name: weave-net}
    spec:
      hostNetwork: true
      # `weave attach` may name a container by its process, and `weave` waits for the daemon's process.
      hostPID: true
      dnsPolicy: ClusterFirstWithHostNet
      priorityClassName: system-node-critical
      serviceAccountName: weave-net
      terminationGracePeriodSeconds: 10
      tolerations:
      - operator: Exists
      containers:
      - name: weave
        image: localhost/weaved:0.3.0
        command: [/usr/lib/weaved/libexec/kubernetes]
        env:
        # Settings, such as {name: IPALLOC_RANGE, value: 10.32.0.0/12}: see docs/operating/kubernetes-reference.md.
        - {name: EXPECT_NPC, value: "1"}
        - name: NODE_NAME
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        - name: WEAVE_POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        # For older images, so that a rollback stays encrypted. This one reads the volume "passwords".
        - name: WEAVE_PASSWORD
          valueFrom: {secretKeyRef: {name: weave-passwd, key: weave-passwd, optional: true}}
        securityContext:
          # For a list of capabilities instead, see "Privileges" in docs/operating/kubernetes-reference.md.
          privileged: true
        # The probes check only this pod: a node's network must survive the API server and other nodes.
        startupProbe:
          exec: {command: [/usr/lib/weaved/libexec/kubernetes-probe]}
          timeoutSeconds: 5
          periodSeconds: 2
          failureThreshold: 90
        readinessProbe:
          # Removes the handler of Weave Net's probe, also where kubectl apply has not created it.
          httpGet: null
          exec: {command: [/usr/lib/weaved/libexec/kubernetes-probe]}
          timeoutSeconds: 5
        livenessProbe:
          exec: {command: [/usr/lib/weaved/libexec/kubernetes-probe]}
          timeoutSeconds: 10
          periodSeconds: 20
          failureThreshold: 6
        resources:
          limits:
            memory: 1Gi
          requests:
            cpu: 50m
            memory: 256Mi
        volumeMounts:
        - {name: socket, mountPath: /run/weave}
        # Runtimes mount the network namespaces of new pods here.
        - {name: namespaces, mountPath: /run/netns, mountPropagation: HostToContainer}
        - {name: tun, mountPath: /dev/net/tun}
        - {name: lock, mountPath: /run/xtables.lock}
        - {name: state, mountPath: /var/lib/weave}
        - {name: programs, mountPath: /opt/cni/bin}
        - {name: configuration, mountPath: /etc/cni/net.d}
        - {name: machine-id, mountPath: /etc/machine-id, readOnly: true}
        - {name: passwords, mountPath: /etc/weave/passwords, readOnly: true}
        - {name: modules, mountPath: /lib/modules, readOnly: true}
      volumes:
      - {name: socket, hostPath: {path: /run/weave, type: DirectoryOrCreate}}
      - {name: namespaces, hostPath: {path: /run/netns, type: DirectoryOrCreate}}
      - {name: tun, hostPath: {path: /dev/net/tun, type: CharDevice}}
      - {name: lock, hostPath: {path: /run/xtables.lock, type: FileOrCreate}}
      - {name: state, hostPath: {path: /var/lib/weave, type: DirectoryOrCreate}}
      - {name: programs, hostPath: {path: "/opt/cni/bin", type: DirectoryOrCreate}}
      - {name: configuration, hostPath: {path: "/etc/cni/net.d", type: DirectoryOrCreate}}
      - {name: machine-id, hostPath: {path: /etc/machine-id, type: FileOrCreate}}
      - {name: passwords, secret: {secretName: weave-passwd, optional: true, defaultMode: 256}}
      - {name: modules, hostPath: {path: /lib/modules}}
