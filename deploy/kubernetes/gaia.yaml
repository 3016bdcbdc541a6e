# Three peers, their addresses, and the web pages:  kubectl apply -n school -f gaia.yaml
# In the cluster's network there is no TLS: the NetworkPolicy lets in only pods of this namespace
# with the label `gaia-client: "true"`. It needs a network plugin that knows policies.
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
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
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
            - name: GAIA_INSECURE
              value: "true"
            - name: GAIA_LOG_FORMAT
              value: json
          ports:
            - name: clients
              containerPort: 50051
            - name: peers
              containerPort: 50151
            - name: metrics
              containerPort: 9464
          # Passes once a leader accepts writes. Until then nothing restarts the pod for a day: peers
          # without a majority are sound.
          startupProbe:
            exec:
              command: [gaia, status, --cluster, "127.0.0.1:50051"]
            periodSeconds: 5
            timeoutSeconds: 10
            failureThreshold: 17280
          # Without a name: does this peer accept writes?
          readinessProbe:
            grpc:
              port: 50051
            periodSeconds: 5
            timeoutSeconds: 2
          # With this name: does the process answer at all?
          livenessProbe:
            grpc:
              port: 50051
              service: liveness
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
      appProtocol: grpc
---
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
          # The tokens and the key of the passes are in a Secret, so that they outlive the pod.
          args: [web, --listen, "0.0.0.0:8080", --secret-file, /run/gaia/tokens.json]
          env:
            - name: GAIA_CLUSTER
              value: gaia-0.gaia-peers:50051,gaia-1.gaia-peers:50051,gaia-2.gaia-peers:50051
          ports:
            - name: http
              containerPort: 8080
          readinessProbe:
            httpGet:
              path: /
              port: http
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
            - name: tokens
              mountPath: /run/gaia
            - name: temporary
              mountPath: /tmp
      volumes:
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
    - name: http
      port: 80
      targetPort: http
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
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: grader
          image: gaia
          args: [worker]
          env:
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
              args: [backup, /var/lib/gaia, --keep, "14"]
              env:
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
          volumes:
            - name: backups
              persistentVolumeClaim:
                claimName: gaia-backups
