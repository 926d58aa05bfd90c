{{- $name := .Release.Name -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  # Start all pods together, because a master is not ready until a majority runs. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  # The disruption budget needs a moment to count a restarted master.
  minReadySeconds: 5
  selector:
    matchLabels:
      app: {{ $name }}
  template:
    metadata:
      labels:
        {{- merge (dict "app" $name) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        {{- /* A master reads its configuration only at startup, so a change must trigger a rolling restart. */}}
        {{- $checksum := include (print .Template.BasePath "/config.yaml") . | sha256sum }}
        {{- merge (dict "checksum/config" $checksum) .Values.podAnnotations | toYaml | nindent 8 }}
    spec:
      terminationGracePeriodSeconds: 30
      {{- include "cadastre.pod" . | nindent 6 }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.nodeSpread "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: {{ $name }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app: {{ $name }}
          {{- end }}
      {{- if ne .Values.zoneSpread "none" }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          {{- if eq .Values.zoneSpread "required" }}
          # With two zones, one of them would hold a majority.
          minDomains: 3
          whenUnsatisfiable: DoNotSchedule
          {{- else }}
          whenUnsatisfiable: ScheduleAnyway
          {{- end }}
          labelSelector:
            matchLabels:
              app: {{ $name }}
      {{- end }}
      initContainers:
        # While the ConfigMap {{ $name }}-bootstrap lists the pod as `offline`, this container waits, so that you can run offline commands in it.
        - name: format
          {{- include "cadastre.masterContainer" . | nindent 10 }}
          command:
            - /bin/sh
            - -c
            - |
              {{- .Files.Get "files/format.sh" | trim | nindent 14 }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - {name: RELEASE, value: {{ quote $name }}}
            - {name: REPLICAS, value: {{ quote .Values.replicas }}}
            # A copy of the configuration with this pod's name.
            - name: CADASTRE_CONF
              value: /tmp/cadastre-site.properties
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/cadastre
            {{- include "cadastre.volumeMounts" . | nindent 12 }}
            - name: bootstrap
              mountPath: /bootstrap
            - name: formats
              mountPath: /formats
            - name: tmp
              mountPath: /tmp
      containers:
        # The master sizes its heap, caches and threads for the memory limit; see docs/operating/sizing.md.
        - name: master
          {{- include "cadastre.masterContainer" . | nindent 10 }}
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
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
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
            {{- include "cadastre.volumeMounts" . | nindent 12 }}
            - name: tmp
              mountPath: /tmp
      volumes:
        {{- include "cadastre.volumes" (list . "masters") | nindent 8 }}
        - name: bootstrap
          configMap:
            name: {{ $name }}-bootstrap
            optional: true
        - name: formats
          configMap:
            name: {{ $name }}-formats
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
