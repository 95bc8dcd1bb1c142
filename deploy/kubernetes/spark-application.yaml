# One run under Kubeflow's spark-operator, with its webhook (on by default). The namespace needs rbac.yaml and a ReadWriteMany
# claim `runs` that user or group 185 can write to. Edit the image, recipe and sizes.
apiVersion: sparkoperator.k8s.io/v1beta2
kind: SparkApplication
metadata:
  name: waggle-arithmetic
spec:
  type: Java
  mode: cluster
  sparkVersion: 4.1.1
  image: waggle:local
  imagePullPolicy: IfNotPresent
  mainClass: org.waggle.driver.cli.Main
  mainApplicationFile: local:///opt/waggle/waggle.jar
  # The driver and executors must share the run folder, on the claim or a Hadoop file system. A restarted driver resumes the run.
  arguments: [train, /opt/waggle/recipes/arithmetic-grpo.yaml, --run, "file:///runs/arithmetic", --resume, auto]
  sparkConf:
    spark.authenticate: "true"
    spark.network.crypto.enabled: "true"
    spark.network.crypto.authEngineVersion: "2"
    spark.network.crypto.saslFallback: "false"
    spark.io.encryption.enabled: "true"
    spark.kubernetes.executor.deleteOnTermination: "true"
    # For GPUs, uncomment these, and give an executor at least one core per GPU.
    # spark.executor.resource.gpu.amount: "4"
    # spark.executor.resource.gpu.vendor: nvidia.com
    # spark.executor.resource.gpu.discoveryScript: /opt/waggle/gpus.sh
  restartPolicy:
    type: OnFailure
    onFailureRetries: 10
    onFailureRetryInterval: 20
    onSubmissionFailureRetries: 10
    onSubmissionFailureRetryInterval: 20
  driver:
    cores: 1
    memory: 2g
    memoryOverhead: 1g
    serviceAccount: waggle
    # SIGTERM saves a checkpoint within --grace, 20 s.
    terminationGracePeriodSeconds: 60
    podSecurityContext: &group {fsGroup: 185, fsGroupChangePolicy: OnRootMismatch}
    securityContext: &locked
      runAsNonRoot: true
      runAsUser: 185
      runAsGroup: 185
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities: {drop: [ALL]}
      seccompProfile: {type: RuntimeDefault}
    volumeMounts: &scratch
      - {name: tmp, mountPath: /tmp}
      - {name: work, mountPath: /opt/spark/work-dir}
      - {name: runs, mountPath: /runs}
  executor:
    instances: 2
    cores: 2
    memory: 2g
    memoryOverhead: 4g
    podSecurityContext: *group
    securityContext: *locked
    volumeMounts: *scratch
  volumes:
    - {name: tmp, emptyDir: {}}
    - {name: work, emptyDir: {}}
    - {name: runs, persistentVolumeClaim: {claimName: runs}}
