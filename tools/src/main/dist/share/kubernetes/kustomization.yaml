# kubectl apply -k . — a place for an image of your own, and for settings.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [weave.yaml]
images:
- name: localhost/weaved
  newTag: 0.3.0
