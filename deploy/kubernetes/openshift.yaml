# scripts/kubernetes-manifests.sh --set=distribution=openshift
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcd-monitor
  namespace: monitoring
  labels:
    app.kubernetes.io/name: etcd-monitor
    app.kubernetes.io/instance: etcd-monitor
    app.kubernetes.io/version: "0.12.0"
automountServiceAccountToken: false
---
# A Secret, since the configuration may contain passwords.
apiVersion: v1
kind: Secret
metadata:
  name: etcd-monitor
  namespace: monitoring
  labels:
    app.kubernetes.io/name: etcd-monitor
    app.kubernetes.io/instance: etcd-monitor
    app.kubernetes.io/version: "0.12.0"
stringData:
  config.yaml: |
    etcd:
      distribution: openshift
      endpoints:
      - https://etcd.openshift-etcd.svc:2379
      metrics_url: https://{host}:9978/metrics
      name: default
      tls:
        ca_file: /run/etcd-monitor/etcd/ca.crt
        cert_file: /run/etcd-monitor/etcd/tls.crt
        key_file: /run/etcd-monitor/etcd/tls.key
    monitoring: {}
    storage:
      directory: /var/lib/etcd-monitor
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: etcd-monitor
  namespace: monitoring
  labels:
    app.kubernetes.io/name: etcd-monitor
    app.kubernetes.io/instance: etcd-monitor
    app.kubernetes.io/version: "0.12.0"
  annotations:
    helm.sh/resource-policy: keep # it may hold the only backups
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 2Gi}}
---
apiVersion: v1
kind: Service
metadata:
  name: etcd-monitor
  namespace: monitoring
  labels:
    app.kubernetes.io/name: etcd-monitor
    app.kubernetes.io/instance: etcd-monitor
    app.kubernetes.io/version: "0.12.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: etcd-monitor
    app.kubernetes.io/instance: etcd-monitor
  ports:
    - {name: http, port: 8080, targetPort: api}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: etcd-monitor
  namespace: monitoring
  labels:
    app.kubernetes.io/name: etcd-monitor
    app.kubernetes.io/instance: etcd-monitor
    app.kubernetes.io/version: "0.12.0"
spec:
  # Two monitors cannot share the state or the node's port.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      app.kubernetes.io/name: etcd-monitor
      app.kubernetes.io/instance: etcd-monitor
  template:
    metadata:
      annotations:
        checksum/config: 26b75edf5209eb0326a3109a80bf33bfdfb72bd96e2ccf4cb473e74a4a9fd4d2
      labels:
        app.kubernetes.io/name: etcd-monitor
        app.kubernetes.io/instance: etcd-monitor
    spec:
      serviceAccountName: etcd-monitor
      automountServiceAccountToken: false
      enableServiceLinks: false # a Service etcd-monitor-api would set ETCD_MONITOR_API_PORT
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: etcd-monitor
          image: etcd-monitor:0.12.0
          imagePullPolicy: IfNotPresent
          args:
            - --config=/etc/etcd-monitor/config.yaml
          env:
            - name: ETCD_MONITOR_CONFIG
              value: /etc/etcd-monitor/config.yaml
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - {name: api, containerPort: 8080}
          livenessProbe:
            httpGet:
              path: /health
              port: api
              scheme: HTTP
            failureThreshold: 6
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /health?ready
              port: api
              scheme: HTTP
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: config, mountPath: /etc/etcd-monitor, readOnly: true}
            - {name: state, mountPath: /var/lib/etcd-monitor}
            - {name: etcd-certificates, mountPath: /run/etcd-monitor/etcd, readOnly: true}
      volumes:
        - name: config
          secret: {secretName: etcd-monitor, defaultMode: 0440}
        - name: state
          persistentVolumeClaim: {claimName: etcd-monitor}
        - name: etcd-certificates
          secret: {secretName: etcd-client, defaultMode: 0440}
