# scripts/kubernetes-manifests.sh --set=distribution=rke2,mode=host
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
    api:
      host: 127.0.0.1
    etcd:
      distribution: rke2
      endpoints:
      - https://127.0.0.1:2379
      metrics_url: http://{host}:2381/metrics
      name: default
      tls:
        ca_file: /run/etcd-monitor/etcd/server-ca.crt
        cert_file: /run/etcd-monitor/etcd/client.crt
        key_file: /run/etcd-monitor/etcd/client.key
    monitoring:
      election_timeout: 5s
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
        checksum/config: 1e796ccdac1d4eb465c42e95254be3ab35be8648d09354c5850c27518f4b6fd1
      labels:
        app.kubernetes.io/name: etcd-monitor
        app.kubernetes.io/instance: etcd-monitor
    spec:
      serviceAccountName: etcd-monitor
      automountServiceAccountToken: false
      enableServiceLinks: false # a Service etcd-monitor-api would set ETCD_MONITOR_API_PORT
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      securityContext:
        runAsGroup: 0
        runAsNonRoot: false
        runAsUser: 0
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
              host: 127.0.0.1
            failureThreshold: 6
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /health?ready
              port: api
              scheme: HTTP
              host: 127.0.0.1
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
          hostPath: {path: /var/lib/rancher/rke2/server/tls/etcd, type: Directory}
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: node-role.kubernetes.io/control-plane
                operator: Exists
            - matchExpressions:
              - key: node-role.kubernetes.io/controlplane
                operator: Exists
            - matchExpressions:
              - key: node-role.kubernetes.io/etcd
                operator: Exists
            - matchExpressions:
              - key: node-role.kubernetes.io/master
                operator: Exists
      tolerations:
        - key: node-role.kubernetes.io/control-plane
          operator: Exists
        - key: node-role.kubernetes.io/master
          operator: Exists
        - key: node-role.kubernetes.io/etcd
          operator: Exists
        - key: CriticalAddonsOnly
          operator: Exists
