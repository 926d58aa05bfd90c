# Generated from the chart examples/helm/cadastre. You can edit your copy; see docs/operating/kubernetes.md.
# A private CA.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: cadastre-ca
spec:
  secretName: cadastre-ca
  isCA: true
  commonName: cadastre-ca
  duration: 87600h
  privateKey:
    # cert-manager does not reissue certificates when it renews their CA. Keeping the key keeps them valid.
    rotationPolicy: Never
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: cadastre-self-signed
---
# One certificate for all masters. Do not use its issuer for anything else: any certificate that it signs for a master's host name
# authenticates as that master.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: cadastre-masters
spec:
  secretName: cadastre-masters
  dnsNames:
    - cadastre-0.cadastre
    - cadastre-1.cadastre
    - cadastre-2.cadastre
    # For clients in other namespaces. These names must contain the namespace of the masters.
    - cadastre-0.cadastre.default.svc
    - cadastre-1.cadastre.default.svc
    - cadastre-2.cadastre.default.svc
  usages:
    - digital signature
    - server auth
    - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: cadastre
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: cadastre-admin
spec:
  secretName: cadastre-admin
  commonName: admin
  usages:
    - digital signature
    - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: cadastre
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: cadastre-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: cadastre
spec:
  ca:
    secretName: cadastre-ca
