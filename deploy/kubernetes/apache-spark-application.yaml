# One run under Apache's Spark operator. See spark-application.yaml for prerequisites and what to edit.
apiVersion: spark.apache.org/v1
kind: SparkApplication
metadata:
  name: waggle-arithmetic
spec:
  mainClass: org.waggle.driver.cli.Main
  jars: local:///opt/waggle/waggle.jar
  driverArgs: [train, /opt/waggle/recipes/arithmetic-grpo.yaml, --run, "file:///runs/arithmetic", --resume, auto]
  runtimeVersions:
    sparkVersion: 4.1.1
    scalaVersion: "2.13"
  sparkConf:
    spark.kubernetes.container.image: waggle:local
    spark.kubernetes.authenticate.driver.serviceAccountName: waggle
    spark.authenticate: "true"
    spark.network.crypto.enabled: "true"
    spark.network.crypto.authEngineVersion: "2"
    spark.network.crypto.saslFallback: "false"
    spark.io.encryption.enabled: "true"
    spark.driver.memory: 2g
    spark.driver.memoryOverhead: 1g
    spark.executor.instances: "2"
    spark.executor.cores: "2"
    spark.executor.memory: 2g
    spark.executor.memoryOverhead: 4g
    # Spark ignores this setting in the executor's pod template.
    spark.kubernetes.executor.terminationGracePeriodSeconds: 60s
    # For GPUs, uncomment these, and give an executor at least one core per GPU.
    # spark.executor.resource.gpu.amount: "4"
    # spark.executor.resource.gpu.vendor: nvidia.com
    # spark.executor.resource.gpu.discoveryScript: /opt/waggle/gpus.sh
  driverSpec:
    podTemplateSpec: &pod
      spec:
        terminationGracePeriodSeconds: 60
        securityContext: {runAsNonRoot: true, runAsUser: 185, runAsGroup: 185, fsGroup: 185, seccompProfile: {type: RuntimeDefault}}
        containers:
          - name: waggle
            securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
            volumeMounts: [{name: tmp, mountPath: /tmp}, {name: work, mountPath: /opt/spark/work-dir}, {name: runs, mountPath: /runs}]
        volumes: [{name: tmp, emptyDir: {}}, {name: work, emptyDir: {}}, {name: runs, persistentVolumeClaim: {claimName: runs}}]
  executorSpec:
    podTemplateSpec: *pod
  applicationTolerations:
    restartConfig:
      restartPolicy: OnFailure
      maxRestartAttempts: 10
