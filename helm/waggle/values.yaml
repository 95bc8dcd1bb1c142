# The values of a run. README.md lists them, and values.schema.json rejects unknown ones.

# The image built from deploy/Dockerfile, including its registry and path. Required.
image:
  repository: ""
  # Either a tag or a digest (sha256:…). Unlike a tag, a digest cannot change during a run.
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  # Names of Secrets of type kubernetes.io/dockerconfigjson.
  pullSecrets: []

application:
  # The application jar's path in the image.
  jar: local:///opt/waggle/waggle.jar
  # The image's Spark: 3.5.x, or 4.0.x to 4.3.x.
  sparkVersion: 4.1.1

# Set one: the recipe's text (--set-file recipe.text=my-recipe.yaml), or the name of a ConfigMap with the key recipe.yaml.
recipe:
  text: ""
  configMap: ""
  # Reward code and other small text files, by name: --set-file 'recipe.files.rewards\.py=rewards.py'. They are copied to
  # every pod's working folder, as are all keys of configMap.
  files: {}

# The Secret with a Hugging Face token, for private and gated models. Only the driver gets it.
hubToken:
  secret: ""
  key: token

# The run folder: on one of the claims below (file:///runs/first), or any Hadoop path. Required.
run: ""
# train runs the recipe once; scheduled makes the next run of a series whose folder `run` names.
# serve starts a Spark Connect server, which takes no recipe and keeps its runs below `run`.
# Empty: scheduled with schedule.cron, unless recipe.text is not a series; otherwise train.
command: ""
# With auto, a restarted `train` resumes the run. `scheduled` always does.
resume: auto
# Additional command-line arguments, such as --set=phases.grpo.steps=10.
# Kubernetes replaces $(NAME) with that environment variable; write $$(NAME) to keep it.
arguments: []

# The Secret with the token that clients must present. Required by the command serve.
connectToken:
  secret: ""
  key: token

restart:
  # How many times a failed driver is restarted, and the delay in seconds. Above 0, a server is always restarted.
  retries: 10
  intervalSeconds: 20

# With cron (or "@every 6h") a ScheduledSparkApplication is made. Each start of train gets its own subfolder of `run`.
schedule:
  cron: ""
  timeZone: UTC
  suspend: false
  # Forbid skips a start while the previous run is active, since two drivers cannot share a folder.
  concurrency: Forbid
  successfulRunHistoryLimit: 3
  failedRunHistoryLimit: 3

driver:
  cores: 1
  # The Kubernetes CPU request and limit. If empty, the request is `cores` and there is no limit.
  coreRequest: ""
  coreLimit: ""
  # The heap. 2g, 2G, 2GB and 2Gi all mean 2 GiB.
  memory: 2g
  # Outside the heap: Arrow, metadata.
  memoryOverhead: 1g
  # SIGTERM saves a checkpoint; the pod must live that long.
  terminationGracePeriodSeconds: 60
  nodeSelector: {}
  tolerations: []
  affinity: {}
  labels: {}
  annotations: {}

executor:
  instances: 2
  # At least one per GPU. All of them reduce gradients and update the weights.
  cores: 2
  coreRequest: ""
  coreLimit: ""
  # The heap: optimizer state, and gradients while they are reduced. Empty: 4g, or 4g per GPU.
  memory: ""
  # Outside the heap: libtorch's weights, gradients and activations. Empty: 4g, or 4g per GPU.
  # `waggle check` prints what a recipe needs of both.
  memoryOverhead: ""
  terminationGracePeriodSeconds: 60
  nodeSelector: {}
  tolerations: []
  affinity: {}
  labels: {}
  annotations: {}
  # Scales executors between min and max instead of using `instances` (dynamic allocation with shuffle tracking).
  dynamic:
    enabled: false
    min: 1
    max: 4

gpu:
  # GPUs per executor. With all of a node's, an executor sums their gradients before it sends any.
  amount: 0
  # The fraction of a GPU per task: 1, or 0.5 for two lanes on one GPU.
  perTask: 1
  vendor: nvidia.com
  # In the image; prints {"name": "gpu", "addresses": […]}.
  discoveryScript: /opt/waggle/gpus.sh

storage:
  # PersistentVolumeClaims mounted in the driver and executors: {claim, mountPath, readOnly}.
  claims: []
  # Secrets as files: {secret, mountPath}.
  secrets: []
  # Secrets as environment variables: {name, secret, key}.
  secretEnv: []
  # Spark's shuffles, spills and cached blocks; medium "" is the node's disk, Memory is tmpfs.
  localDir:
    # Empty: 20Gi. With GPUs and on disk, 50Gi per GPU and 50Gi more.
    sizeLimit: ""
    medium: ""
  # Unpacked libraries, temporary files.
  tmp:
    sizeLimit: 4Gi
  # Hub models: the driver's downloads and each executor's copies, in the pod's working folder.
  modelCache:
    # For each pod. Empty: 20Gi, for a server 60Gi, or tmp.sizeLimit if that is larger.
    sizeLimit: ""
    # A PersistentVolumeClaim that keeps the driver's downloads between starts, as its HF_HOME.
    claim: ""

# Non-secret environment variables.
env: {}
# Spark and Hadoop settings that the chart does not set itself. No secrets: these are readable in a ConfigMap.
sparkConf: {}
hadoopConf: {}

serviceAccounts:
  # false: both exist already, with the names below.
  create: true
  driver: ""
  executor: ""
  annotations: {}
rbac:
  # Set to false if the driver's service account already has its permissions.
  create: true

security:
  # Any UID but 0, and the group that owns mounted volumes. null leaves the choice to the cluster, as OpenShift requires.
  user: 185
  group: 185
  # Requires the application's secret for connections to the driver and executors.
  authentication:
    enabled: true
    # A Secret with the key `secret`. If empty, the chart generates one. Set it if you install from `helm template`, as
    # Argo CD does, since each rendering has another value.
    existingSecret: ""
  # Encrypts traffic between the driver and executors, and Spark's local disk files.
  encryption:
    enabled: true

networkPolicy:
  enabled: true
  # NetworkPolicy peers that may reach the driver's UI and metrics (port 4040). None if empty.
  monitoring: []
  # NetworkPolicy peers that may reach the Spark Connect server (port 15002). kubectl port-forward needs none.
  clients: []
  # Additional NetworkPolicy egress rules, such as for HDFS or an object store. The run's pods, DNS and the API server need none.
  egress: []
  # The DNS servers.
  dns:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: kube-system
  # The API server's CIDR block and ports, which only the driver may reach.
  apiServer:
    cidr: 0.0.0.0/0
    ports: [443, 6443]

metrics:
  # Serves Prometheus metrics, including the training metrics, at /metrics/prometheus/ of the driver's UI.
  enabled: true
  # For the Prometheus operator.
  podMonitor:
    enabled: false
    labels: {}
    interval: 15s

logs:
  # text, or json (Spark 4): one object a line with run, step, stage and lane.
  format: text

# The event log folder for Spark's History Server, such as s3a://logs/spark. Disabled if empty.
eventLog:
  dir: ""
