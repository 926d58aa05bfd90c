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
  # The disruption budget needs a moment to count a restarted master.
  minReadySeconds: 5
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
        # While the ConfigMap cadastre-bootstrap lists the pod as `offline`, this container waits, so that you can run offline commands in it.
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
            - -c
            - |
              #!/bin/sh
              # Prepares a master's volume. An empty one is formatted only for the master's first start, or if RELEASE-bootstrap says how. Otherwise it
              # is a lost disk: the master has forgotten its votes and acknowledged entries, so it refuses to start.
              # /formats/POD is "CLUSTER-ID/N" if the pod was formatted as one of the first N masters of that cluster, and else "CLUSTER-ID/other".
              set -eu
              identity=/var/lib/cadastre/master/identity.properties
              unrecorded=/var/lib/cadastre/unrecorded-format
              account=/var/run/secrets/kubernetes.io/serviceaccount
              setting() { cat "/bootstrap/$1" 2>/dev/null || true; }
              offline() { setting offline | tr ', ' '\n' | grep -qxF "$POD_NAME"; }
              is_recorded() { grep -qs "^$1/" "/formats/$POD_NAME"; } # cluster id
              formats_api() { # options of curl...
                [ -e $account/token ] || return 1
                host=${KUBERNETES_SERVICE_HOST:-}
                case $host in *:*) host="[$host]" ;; esac
                curl -fsS --max-time 10 --noproxy '*' --cacert $account/ca.crt -H "Authorization: Bearer $(cat $account/token)" "$@" \
                  "https://$host:${KUBERNETES_SERVICE_PORT:-443}/api/v1/namespaces/$(cat $account/namespace)/configmaps/$RELEASE-formats?pretty=true"
              }
              # Prints the cluster id if this is the pod's first start.
              new_cluster_id() {
                id=$(setting cluster-id | tr '[:upper:]' '[:lower:]')
                others=$(grep -hs "^$id" /formats/* || true)
                if [ -z "$id" ] && [ ! -e "/formats/$POD_NAME" ]; then
                  id=$(formats_api | sed -n 's/^    "uid": "\(.*\)",$/\1/p')
                  [ -n "$id" ] || { echo "The first start needs the Kubernetes API, or a cluster-id in $RELEASE-bootstrap" >&2 && return 1; }
                fi
                is_recorded "$id" || printf %s "$others" | grep -qvxF "$id/$REPLICAS" || echo "$id"
              }
              echo "cadastre.master.name=$POD_NAME" >"$CADASTRE_CONF"
              sed '/^cadastre.master.name/d' /etc/cadastre/cadastre-site.properties >>"$CADASTRE_CONF"
              trap 'exit 143' TERM
              if offline; then echo "$POD_NAME is offline until $RELEASE-bootstrap no longer lists it"; fi
              while offline; do sleep 1; done
              if [ -e $identity ]; then
                echo "The storage of $POD_NAME is already formatted"
              elif [ "$(setting lost-disk)" = "$POD_NAME" ] || [ "$(setting new-master)" = "$POD_NAME" ]; then
                cadastre journal format --yes --join "$(setting join)"
              else
                id=$(new_cluster_id)
                if [ -z "$id" ]; then
                  echo "The storage of $POD_NAME is empty, but $RELEASE-formats shows that its cluster exists. See docs/operating/kubernetes.md."
                  exit
                fi
                touch $unrecorded
                cadastre journal format --yes --cluster-id "$id"
              fi
              id=$(sed -n 's/^cluster-id=//p' $identity)
              if ! is_recorded "$id"; then
                if [ -e $unrecorded ]; then members=$REPLICAS; else members=other; fi
                # Only an automatic format depends on the record, so only then must a failure stop the pod.
                formats_api -o /dev/null -X PATCH -H 'Content-Type: application/merge-patch+json' -d "{\"data\": {\"$POD_NAME\": \"$id/$members\"}}" ||
                  [ "$members" = other ] || [ -n "$(setting cluster-id)" ]
              fi
              rm -f $unrecorded
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - {name: RELEASE, value: "cadastre"}
            - {name: REPLICAS, value: "3"}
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
            - name: formats
              mountPath: /formats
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
            timeoutSeconds: 5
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
        - name: formats
          configMap:
            name: cadastre-formats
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
