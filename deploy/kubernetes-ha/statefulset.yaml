apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
spec:
  updateStrategy:
    type: RollingUpdate
    # Without this field, a broken pod that is deleted during a rollout can return with the old template.
    rollingUpdate: {partition: 0}
  template:
    spec:
      # The limit of the preStop hook's wait: time for a person to repair the pod that is down.
      terminationGracePeriodSeconds: 1800
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution: null
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: holdfast}
      containers:
        - name: holdfast
          # A server that hangs ignores SIGTERM, so it must not get the pod's grace period.
          startupProbe: {terminationGracePeriodSeconds: 30}
          livenessProbe: {terminationGracePeriodSeconds: 30}
          lifecycle:
            # A rolling update deletes a pod even while another is down. The hook keeps the server running until it can be spared.
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - |
                    # Prints the status line of a host's /readyz, or the error.
                    readyz() {
                      LC_ALL=C timeout 3 bash -c 'exec 3<>"/dev/tcp/$0/8222" && printf "GET /readyz HTTP/1.0\r\n\r\n" >&3 && head -n 1 <&3' "$1" 2>&1
                    }
                    others_ready() {
                      for pod in holdfast-{0,1,2}; do
                        [[ $pod = "$POD" || $(readyz "$pod.holdfast-peers") = "HTTP/1."?" 200"* ]] || return
                      done
                    }
                    # All pods are being deleted, or the majority is already lost. A DNS outage gives another error.
                    none_stays() {
                      # The name is absolute, because the search list ends at an outside server, which may fail.
                      domain=$(grep -om1 '[^ ]*[.]svc[.][^ ]*' /etc/resolv.conf | head -n 1)
                      [[ $(readyz "holdfast-ready${domain:+.${domain%.}.}") =~ "Name or service not known"|"No address associated" ]]
                    }
                    # A pod that is being deleted is still ready, so the pods take turns of 4 s by the clock.
                    # The check must fit into the first half of a turn. The server stops in the second.
                    in_turn() {
                      (( $(date +%s) % 12 / 2 == ${POD##*-} * 2 ))
                    }
                    until { in_turn && others_ready && in_turn; } || none_stays; do sleep 1; done
