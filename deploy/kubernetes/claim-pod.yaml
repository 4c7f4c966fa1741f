# The pod of on-claim, which replaces CLAIM and IMAGE. It has the user and memory limit of a node.
apiVersion: v1
kind: Pod
metadata:
  name: holdfast-claim
  labels: {app.kubernetes.io/name: holdfast-claim, app.kubernetes.io/part-of: holdfast}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: shell
      image: IMAGE
      workingDir: /var/lib/holdfast
      command: [sleep, "86400"]
      resources:
        requests: {cpu: 100m, memory: 2Gi}
        limits: {memory: 2Gi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: claim, mountPath: /var/lib/holdfast}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - name: claim
      persistentVolumeClaim: {claimName: CLAIM}
    - name: tmp
      emptyDir: {}
