# Saves a backup every night and keeps the latest 14. 'kubectl delete -k' deletes this claim, and with it the backups.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: holdfast-backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 10Gi}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: holdfast-backup
spec:
  schedule: "17 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 3600
      template:
        metadata:
          # Not the nodes' label, which the services and the disruption budget select.
          labels: {app.kubernetes.io/name: holdfast-backup, app.kubernetes.io/part-of: holdfast}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: backup
              image: holdfast:0.13.0
              workingDir: /var/lib/holdfast
              command:
                - bash
                - -ec
                - |
                  rm -f -- *.partial
                  holdfast backup "$(date -u +%Y%m%dT%H%M%SZ).backup" --url=tls://holdfast:4222 --timeout=30s \
                    --tls-ca=/etc/holdfast/ca.pem --user=holdfast-backup --password-file=/etc/holdfast/holdfast-backup.password
                  printf '%s\n' *.backup | head -n -14 | xargs -r rm --
              resources:
                requests: {cpu: 100m, memory: 512Mi}
                limits: {memory: 2Gi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: backups, mountPath: /var/lib/holdfast}
                - {name: login, mountPath: /etc/holdfast, readOnly: true}
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: holdfast-backups}
            - name: login
              secret:
                secretName: holdfast
                defaultMode: 288 # 0440
                items:
                  - {key: ca.pem, path: ca.pem}
                  - {key: holdfast-backup.password, path: holdfast-backup.password}
            - name: tmp
              emptyDir: {}
