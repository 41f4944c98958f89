# weaved on every node of a cluster: kubectl apply -f weave.yaml
# The image's name stands in one place, below. docs/operating/kubernetes.md has the rest.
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
# What `kubectl describe node` shows.
- apiGroups: [""]
  resources: [events]
  verbs: [create]
# Network policies, whom they mean, and who is behind services.
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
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
# Which peer runs on which node, and whose turn it is to look after addresses of those that are gone.
# Also the record of the safeguards that the installation began with.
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
  selector:
    matchLabels: {name: weave-net}
  template:
    metadata:
      labels: {name: weave-net}
    spec:
      hostNetwork: true
      # For containers that `weave attach` names by a process, and to wait for the daemon from outside.
      hostPID: true
      dnsPolicy: ClusterFirstWithHostNet
      priorityClassName: system-node-critical
      serviceAccountName: weave-net
      terminationGracePeriodSeconds: 10
      tolerations:
      - operator: Exists
      containers:
      - name: weave
        image: localhost/weaved:0.1.0
        command: [/usr/lib/weaved/libexec/kubernetes]
        env:
        # Network policies are enforced; "0" for everybody may talk to everybody.
        - {name: EXPECT_NPC, value: "1"}
        # "1" or "0": whether a pod with egress isolation may reach its own node. Unset, it may only after a
        # takeover from Weave Net.
        # - {name: ALLOW_EGRESS_TO_NODE, value: "1"}
        # "0" leaves new connections to ClusterIPs to kube-proxy. Set it and let the nodes drain before a rollback.
        # - {name: SERVICE_TRANSLATION, value: "0"}
        - name: NODE_NAME
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        # For older images, so that a rollback stays encrypted. This one reads the volume "passwords".
        - name: WEAVE_PASSWORD
          valueFrom: {secretKeyRef: {name: weave-passwd, key: weave-passwd, optional: true}}
        # What a privileged container has beyond that stays out: devices, and the other half of root's rights.
        # Linux before 5.11 also wants SYS_RESOURCE, or a containerd without a limit to locked memory.
        securityContext:
          # The usual profile forbids to enter the namespaces of pods.
          appArmorProfile: {type: Unconfined}
          capabilities:
            drop: [ALL]
            add:
            # Interfaces, the packet filter, raw sockets.
            - NET_ADMIN
            - NET_RAW
            # The fast datapath's programs.
            - BPF
            - PERFMON
            # Namespaces of pods, and settings below /proc/sys.
            - SYS_ADMIN
            - SYS_PTRACE
            # br_netfilter, vxlan.
            - SYS_MODULE
            # Threads that carry frames go first, and their memory stays in place.
            - SYS_NICE
            - IPC_LOCK
            # Folders of the host that are not root's.
            - DAC_OVERRIDE
        # None of these asks more than whether the daemon answers: the network of a node does not end with
        # the API server, nor with other nodes.
        startupProbe:
          httpGet: {host: 127.0.0.1, path: /status, port: 6784}
          periodSeconds: 1
          failureThreshold: 120
        readinessProbe:
          httpGet: {host: 127.0.0.1, path: /status, port: 6784}
          timeoutSeconds: 5
        livenessProbe:
          httpGet: {host: 127.0.0.1, path: /status, port: 6784}
          timeoutSeconds: 10
          periodSeconds: 20
          failureThreshold: 6
        # A daemon of a small cluster has 90 MB; its heap ends at 512 MB, and `weave` in this container has its own.
        # Without a limit of the processor, which would delay frames.
        resources:
          requests: {cpu: 50m, memory: 150Mi}
          limits: {memory: 1Gi}
        volumeMounts:
        - {name: socket, mountPath: /run/weave}
        # The namespaces of pods, which runtimes name by paths, as they come.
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
      - {name: programs, hostPath: {path: /opt/cni/bin, type: DirectoryOrCreate}}
      - {name: configuration, hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}}
      - {name: machine-id, hostPath: {path: /etc/machine-id, type: FileOrCreate}}
      - {name: passwords, secret: {secretName: weave-passwd, optional: true, defaultMode: 256}}
      - {name: modules, hostPath: {path: /lib/modules}}
