# A secure cluster of three peers, the web pages, a grader and backups.
# docs/operators/containers.md has the commands that make its Secrets.
apiVersion: v1
kind: Service
metadata:
  name: gaia-peers
  labels: {app: gaia}
spec:
  clusterIP: None
  # Peers must find each other before they accept writes.
  publishNotReadyAddresses: true
  selector: {app: gaia}
  ports:
    - name: clients
      port: 50051
    - name: peers
      port: 50151
    - name: metrics
      port: 9464
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gaia
  labels: {app: gaia}
spec:
  serviceName: gaia-peers
  replicas: 3
  # A new cluster needs all of its peers at once.
  podManagementPolicy: Parallel
  # A changed pod starts only when you delete the old one; docs/operators/containers.md has the loop. With
  # `Parallel`, a rolling update would stop a second peer while one is down.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels: {app: gaia}
  template:
    metadata:
      labels: {app: gaia}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      # Needs three nodes. Two peers on one node would fail together.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: gaia}
      # The peer signs its own certificate with the CA, and writes its key beside it.
      initContainers:
        - name: ca
          image: gaia
          command: [sh, -ec, "umask 077; mkdir -p data/tls; cat /run/gaia-ca/ca.pem > data/tls/ca.pem; cat /run/gaia-ca/ca.key > data/tls/ca.key"]
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
            limits:
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/gaia
            - name: ca
              mountPath: /run/gaia-ca
      containers:
        - name: peer
          image: gaia
          # Exists only while a cluster is created (GAIA_BOOTSTRAP=true) or a peer is replaced
          # (GAIA_JOIN=true). Otherwise peers that have lost their volumes would create an empty one.
          envFrom:
            - configMapRef:
                name: gaia-first-start
                optional: true
          env:
            - name: GAIA_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: GAIA_LISTEN
              value: 0.0.0.0:50051
            - name: GAIA_ADVERTISE
              value: $(GAIA_NODE_ID).gaia-peers:50051
            - name: GAIA_PEER_LISTEN
              value: 0.0.0.0:50151
            - name: GAIA_METRICS_LISTEN
              value: 0.0.0.0:9464
            - name: GAIA_PEERS
              value: gaia-0=gaia-0.gaia-peers:50151,gaia-1=gaia-1.gaia-peers:50151,gaia-2=gaia-2.gaia-peers:50151
            # For `kubectl exec POD -- gaia ...`; the peer does not read it.
            - name: GAIA_CREDENTIALS
              value: /var/lib/gaia/operator.json
            - name: GAIA_LOG_FORMAT
              value: json
          ports:
            - name: clients
              containerPort: 50051
            - name: peers
              containerPort: 50151
            - name: metrics
              containerPort: 9464
          # Passes once this peer accepts writes. Until then nothing restarts the pod for a day: peers
          # without a majority are sound. Kubernetes' gRPC probes can't use TLS.
          startupProbe:
            httpGet: {path: /ready, port: metrics, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 10
            failureThreshold: 17280
          readinessProbe:
            httpGet: {path: /ready, port: metrics, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 2
          # Does the process answer at all?
          livenessProbe:
            httpGet: {path: /live, port: metrics, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
            limits:
              memory: 4Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/gaia
            - name: temporary
              mountPath: /tmp
      volumes:
        - name: ca
          secret:
            secretName: gaia-ca
            defaultMode: 0440
        - name: temporary
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
---
# Drains and upgrades of nodes take one peer at a time: two are needed.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gaia
  labels: {app: gaia}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: gaia}
---
# For apps and workers: any peer that accepts writes.
apiVersion: v1
kind: Service
metadata:
  name: gaia-clients
  labels: {app: gaia}
spec:
  selector: {app: gaia}
  ports:
    - name: clients
      port: 50051
---
# A second barrier, where the network plugin enforces policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: gaia
  labels: {app: gaia}
spec:
  podSelector:
    matchLabels: {app: gaia}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: gaia}
    - from:
        - podSelector:
            matchLabels:
              gaia-client: "true"
      ports:
        - port: 50051
    # Prometheus may run in any namespace.
    - ports:
        - port: 9464
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gaia-web
  labels: {app: gaia-web}
spec:
  replicas: 1
  selector:
    matchLabels: {app: gaia-web}
  template:
    metadata:
      labels: {app: gaia-web, gaia-client: "true"}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: web
          image: gaia
          args:
            - web
            - --listen=0.0.0.0:8443
            - --tls-cert=/run/gaia-tls/tls.crt
            - --tls-key=/run/gaia-tls/tls.key
            # The key of the passes is in a Secret, so that it outlives the pod.
            - --secret-file=/run/gaia/tokens.json
          env:
            - name: GAIA_CREDENTIALS
              value: /run/gaia-credentials/web.json
            - name: GAIA_CLUSTER
              value: gaia-0.gaia-peers:50051,gaia-1.gaia-peers:50051,gaia-2.gaia-peers:50051
          ports:
            - name: https
              containerPort: 8443
          readinessProbe:
            httpGet: {path: /, port: https, scheme: HTTPS}
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: credentials
              mountPath: /run/gaia-credentials
            - name: tls
              mountPath: /run/gaia-tls
            - name: tokens
              mountPath: /run/gaia
            - name: temporary
              mountPath: /tmp
      volumes:
        - name: credentials
          secret:
            secretName: gaia-credentials
            items: [{key: web.json, path: web.json}]
            defaultMode: 0440
        - name: tls
          secret:
            secretName: gaia-web-tls
            defaultMode: 0440
        - name: tokens
          secret:
            secretName: gaia-web
            defaultMode: 0440
        - name: temporary
          emptyDir: {}
---
apiVersion: v1
kind: Service
metadata:
  name: gaia-web
  labels: {app: gaia-web}
spec:
  selector: {app: gaia-web}
  ports:
    - name: https
      port: 443
      targetPort: https
      appProtocol: https
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: gaia-grader
  labels: {app: gaia-grader}
spec:
  replicas: 1
  selector:
    matchLabels: {app: gaia-grader}
  template:
    metadata:
      labels: {app: gaia-grader, gaia-client: "true"}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: grader
          image: gaia
          args: [worker]
          env:
            - name: GAIA_CREDENTIALS
              value: /run/gaia-credentials/grader.json
            - name: GAIA_CLUSTER
              value: gaia-0.gaia-peers:50051,gaia-1.gaia-peers:50051,gaia-2.gaia-peers:50051
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 512Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: credentials
              mountPath: /run/gaia-credentials
      volumes:
        - name: credentials
          secret:
            secretName: gaia-credentials
            items: [{key: grader.json, path: grader.json}]
            defaultMode: 0440
---
# Give it a storageClassName whose disks are not those of the peers.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: gaia-backups
  labels: {app: gaia-backup}
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 20Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: gaia-backup
  labels: {app: gaia-backup}
spec:
  schedule: "30 4 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A failed backup is repeated after growing pauses. It must end before the next one is due.
      backoffLimit: 100
      activeDeadlineSeconds: 43200
      template:
        metadata:
          labels: {app: gaia-backup, gaia-client: "true"}
        spec:
          restartPolicy: OnFailure
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: backup
              image: gaia
              args: [backup, /var/lib/gaia, --keep-days, "14"]
              env:
                - name: GAIA_CREDENTIALS
                  value: /run/gaia-credentials/backup.json
                - name: GAIA_CLUSTER
                  value: gaia-0.gaia-peers:50051,gaia-1.gaia-peers:50051,gaia-2.gaia-peers:50051
              # To verify the file, it builds the whole state, as a peer does.
              resources:
                requests:
                  cpu: 100m
                  memory: 256Mi
                limits:
                  memory: 4Gi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              volumeMounts:
                - name: backups
                  mountPath: /var/lib/gaia
                - name: credentials
                  mountPath: /run/gaia-credentials
          volumes:
            - name: credentials
              secret:
                secretName: gaia-credentials
                items: [{key: backup.json, path: backup.json}]
                defaultMode: 0440
            - name: backups
              persistentVolumeClaim:
                claimName: gaia-backups
