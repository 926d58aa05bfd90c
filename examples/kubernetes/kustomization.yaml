# Generated from the chart examples/helm/cadastre. You can edit your copy; see docs/operating/kubernetes.md.
# Deploys three masters. To preview the manifests: kubectl kustomize .
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - certificates.yaml
  - service.yaml
  - formats.yaml
  - rollout.yaml
  - masters.yaml
  - admin.yaml
configMapGenerator:
  # The generated name contains a hash of the file, so a configuration change triggers a rolling restart.
  - name: cadastre-conf
    files:
      - cadastre-site.properties
images:
  - name: cadastre
    newName: cadastre
    newTag: 0.6.0
