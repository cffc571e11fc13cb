# Three members in Kubernetes. Build the image (see Dockerfile), push it to your registry, and
# write its name below. Then type:
#
#   hearsay secret | kubectl create secret generic hearsay --from-file=hearsay=/dev/stdin
#   kubectl apply --filename kubernetes.yaml
#   kubectl exec web-0 -- hearsay members
#
# Kubernetes can take a minute or more to pass a changed Secret to the pods.
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  # The service is headless, so the name "web" resolves to the IPs of the pods.
  clusterIP: None
  # Pods must find each other before they are ready, and the first one must find itself.
  publishNotReadyAddresses: true
  selector:
    app: web
  ports:
    - name: hearsay
      port: 7000
---
apiVersion: apps/v1
# A pod of a StatefulSet keeps its name when it is replaced.
kind: StatefulSet
metadata:
  name: web
spec:
  serviceName: web
  replicas: 3
  # All pods start at once. An update still replaces one pod at a time, and waits until it is ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      # Otherwise a service named "hearsay" would set HEARSAY_PORT, which Hearsay reads as --port.
      enableServiceLinks: false
      # With this setting, Kubernetes collects the processes that handlers leave behind.
      shareProcessNamespace: true
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
        # The secret's file belongs to root and to this group.
        fsGroup: 1000
      containers:
        - name: hearsay
          image: registry.example.com/hearsay:0.5.0
          args:
            - peer
            - --profile=lan
            - --secret-file=/run/secrets/hearsay/hearsay
            - --connect=web:7000
            - --port=7000
            # Probes and Prometheus connect from outside the pod. [::] accepts IPv4 and IPv6.
            - --http=[::]:7100
            - --name=$(POD_NAME)
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          ports:
            - name: hearsay
              containerPort: 7000
            - name: http
              containerPort: 7100
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
            timeoutSeconds: 5
            failureThreshold: 6
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            # Do not use subPath, because Kubernetes would then never update the file. Do not mount
            # all of /run/secrets, because Kubernetes puts the service account's token there.
            - name: secret
              mountPath: /run/secrets/hearsay
              readOnly: true
            # The control socket, which "hearsay members" uses, and the files for handlers are here.
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: secret
          secret:
            secretName: hearsay
            # This is the octal mode 440.
            defaultMode: 288
        - name: tmp
          emptyDir: {}
