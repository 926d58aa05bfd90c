# Generated from the chart examples/helm/cadastre. You can edit your copy; see docs/operating/kubernetes.md.
# A pod for running commands as the user `admin`: kubectl exec -it deploy/cadastre-admin -- cadastre quorum info
apiVersion: apps/v1
kind: Deployment
metadata:
  name: cadastre-admin
spec:
  replicas: 1
  selector:
    matchLabels:
      app: cadastre-admin
  template:
    metadata:
      labels:
        app: cadastre-admin
    spec:
      terminationGracePeriodSeconds: 0
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        runAsGroup: 10001
        runAsUser: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: shell
          image: cadastre
          command: [sleep, infinity]
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: conf
              mountPath: /etc/cadastre
      volumes:
        - name: conf
          projected:
            defaultMode: 0440
            sources:
              - configMap:
                  name: cadastre-conf
              - secret:
                  name: cadastre-admin
                  items:
                    - key: tls.crt
                      path: tls/tls.crt
                    - key: tls.key
                      path: tls/tls.key
                    - key: ca.crt
                      path: tls/ca.crt
