# Generated from the chart examples/helm/cadastre. You can edit your copy; see docs/operating/kubernetes.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cadastre
spec:
  serviceName: cadastre
  replicas: 3
  # Start all pods together, because a master is not ready until a majority runs. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: cadastre
  template:
    metadata:
      labels:
        app: cadastre
    spec:
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        runAsGroup: 10001
        runAsUser: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: cadastre
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: cadastre
      initContainers:
        # Formats an empty volume only if the ConfigMap cadastre-bootstrap requests it. Otherwise an empty volume is a lost disk:
        # the master has forgotten its votes and acknowledged entries, so it refuses to start.
        # While the ConfigMap lists the pod as `offline`, this container waits, so that you can run offline commands in it.
        - name: format
          image: cadastre
          resources:
            limits:
              memory: 1536Mi
            requests:
              cpu: "1"
              memory: 1536Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          command:
            - /bin/sh
            - -euc
            - |
              echo "cadastre.master.name=$POD_NAME" >"$CADASTRE_CONF"
              sed '/^cadastre.master.name/d' /etc/cadastre/cadastre-site.properties >>"$CADASTRE_CONF"
              setting() { cat "/bootstrap/$1" 2>/dev/null || true; }
              offline() { setting offline | tr ', ' '\n\n' | grep -qxF "$POD_NAME"; }
              trap 'exit 143' TERM
              if offline; then echo "$POD_NAME is offline until cadastre-bootstrap no longer lists it"; fi
              while offline; do sleep 1; done
              if [ -e /var/lib/cadastre/master/identity.properties ]; then
                echo "The storage of $POD_NAME is already formatted"
              elif [ -n "$(setting cluster-id)" ]; then
                cadastre journal format --yes --cluster-id "$(setting cluster-id)"
              elif [ "$(setting lost-disk)" = "$POD_NAME" ] || [ "$(setting new-master)" = "$POD_NAME" ]; then
                cadastre journal format --yes --join "$(setting join)"
              else
                echo "The storage of $POD_NAME is empty, and cadastre-bootstrap does not request formatting"
              fi
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # A copy of the configuration with this pod's name.
            - name: CADASTRE_CONF
              value: /tmp/cadastre-site.properties
          volumeMounts:
            - name: data
              mountPath: /var/lib/cadastre
            - name: conf
              mountPath: /etc/cadastre
            - name: bootstrap
              mountPath: /bootstrap
            - name: tmp
              mountPath: /tmp
      containers:
        # The master sizes its heap, caches and threads for the memory limit; see docs/operating/sizing.md.
        - name: master
          image: cadastre
          resources:
            limits:
              memory: 1536Mi
            requests:
              cpu: "1"
              memory: 1536Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          args:
            - master
            - start
            - -Dcadastre.master.name=$(POD_NAME)
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # On Linux 6.12 and later, an older JVM may report the node's memory instead of the limit (JDK-8349988).
            - name: CADASTRE_MASTER_MEMORY
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
            # On the persistent volume, so that the audit log survives the pod. Rotation limits the logs to about 2 GiB.
            - name: CADASTRE_LOGS_DIR
              value: /var/lib/cadastre/logs
            # Also log to the console, for `kubectl logs`.
            - name: JAVA_TOOL_OPTIONS
              value: -Dcadastre.logs.console=INFO
          ports:
            - name: raft
              containerPort: 19870
            - name: rpc
              containerPort: 19871
            - name: http
              containerPort: 19872
          # Allows 10 minutes, because the master replays its Raft log before it opens its ports.
          startupProbe:
            httpGet:
              path: /health/live
              port: http
              scheme: HTTPS
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
              scheme: HTTPS
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
              scheme: HTTPS
            periodSeconds: 2
            timeoutSeconds: 2
          volumeMounts:
            - name: data
              mountPath: /var/lib/cadastre
            - name: conf
              mountPath: /etc/cadastre
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: conf
          projected:
            defaultMode: 0440
            sources:
              - configMap:
                  name: cadastre-conf
              - secret:
                  name: cadastre-masters
                  items:
                    - key: tls.crt
                      path: tls/tls.crt
                    - key: tls.key
                      path: tls/tls.key
                    - key: ca.crt
                      path: tls/ca.crt
        - name: bootstrap
          configMap:
            name: cadastre-bootstrap
            optional: true
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
