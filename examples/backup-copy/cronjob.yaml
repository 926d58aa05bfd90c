# Updates the copy of a backup repository; see docs/operating/backup.md#keep-a-copy.
# The chart does not include this job, because the masters' namespace must not hold the copy's credentials.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: cadastre-copy
spec:
  schedule: "*/15 * * * *"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 600
  jobTemplate:
    spec:
      # The next run resumes a failed one.
      backoffLimit: 0
      # A pod that never starts must not block all later runs.
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            fsGroup: 10001
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: copy
              # Use the masters' image and tag.
              image: cadastre
              args:
                - journal
                - copy
                - --from=s3://ops/backups
                - --option=s3.endpoint=https://s3.east.example.com
                - --option=s3.profile=source
                - --to=s3://vault/backups
                - --to-option=s3.endpoint=https://s3.west.example.com
                - --to-option=s3.profile=copy
                - --lock=7d
                - --max-age=1h
              env:
                - name: AWS_SHARED_CREDENTIALS_FILE
                  value: /etc/cadastre/copy-credentials
                # The image names a master's configuration file, which this pod lacks.
                - name: CADASTRE_CONF
                  value: ""
              resources:
                limits:
                  memory: 1Gi
                requests:
                  cpu: 500m
                  memory: 512Mi
              securityContext:
                allowPrivilegeEscalation: false
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: credentials
                  mountPath: /etc/cadastre
          volumes:
            - name: credentials
              secret:
                secretName: cadastre-copy
                defaultMode: 0440
