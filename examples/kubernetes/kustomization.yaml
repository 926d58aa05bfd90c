# Deploys three masters; see docs/operating/install.md. To preview the manifests: kubectl kustomize .
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - certificates.yaml
  - service.yaml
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
    newTag: 0.2.0
