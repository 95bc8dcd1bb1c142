# One image for driver and executors: Spark, Java, Python, the application jar, libtorch, DuckDB; user 185, root file system read-only at run time.
#   mvn -B -ntp -Pimage -DskipTests package && docker build -f deploy/Dockerfile -t waggle:0.1.0 .
# To add packages for Python rewards: --build-arg PIP_PACKAGES='numpy math-verify==0.8.0'.
# For Spark 3.5: docs/deploy/platforms.md. For GPUs: docs/deploy/gpu.md.
# A base without a JDK, where there is no registry, or none of its compilers is wanted: deploy/base.sh.
ARG BASE=apache/spark:4.1.1-scala2.13-java17-python3-ubuntu

FROM ${BASE} AS made
ARG TARGET=application/target
ARG NATIVES=${TARGET}/native/cpu
USER root
ENV PYTORCH_LIBRARY_PATH=/opt/waggle/libtorch DJL_CACHE_DIR=/opt/waggle/djl LC_ALL=C.UTF-8
COPY ${NATIVES}/ /opt/waggle/libtorch/
COPY ${TARGET}/waggle-*.jar /opt/waggle/waggle.jar
COPY ${TARGET}/native/duckdb_jdbc-*.jar /opt/duckdb_jdbc.jar
COPY recipes/ /opt/waggle/recipes/
# Not below Spark's conf: Spark mounts a folder of its own over that one in every pod.
COPY driver/src/main/resources/log4j2-waggle.properties /opt/waggle/log4j2.properties
COPY deploy/gpus.sh deploy/entrypoint.sh deploy/decom.sh /opt/waggle/
# A session on this very image: what DJL unpacks lies in it, so that nothing is written at run time; and an image that can't load libtorch isn't made.
RUN cd /tmp && SPARK_LOCAL_IP=127.0.0.1 /opt/spark/bin/spark-submit --master 'local[1]' --conf spark.ui.enabled=false \
      --class org.waggle.driver.cli.Main /opt/waggle/waggle.jar doctor /opt/waggle/recipes/arithmetic-grpo.yaml --run /tmp/runs/try && \
    chmod -R a+rX,go-w /opt/waggle /opt/duckdb_jdbc.jar && chmod a+x /opt/waggle/*.sh

# A stage of its own: a layer that only changes the rights of libtorch would have it a second time.
FROM ${BASE}
USER root
ENV SPARK_HOME=/opt/spark \
    PYTORCH_LIBRARY_PATH=/opt/waggle/libtorch \
    DJL_CACHE_DIR=/opt/waggle/djl \
    GLIBC_TUNABLES=glibc.malloc.hugetlb=1 \
    LOG4J_CONFIGURATION_FILE=/opt/waggle/log4j2.properties \
    LC_ALL=C.UTF-8
# Python runs rewards and downloads Hub models. With nss_wrapper, entrypoint.sh gives an arbitrary UID a name.
RUN missing=; \
    python3 -m pip --version >/dev/null 2>&1 || missing=python3-pip; \
    ldconfig -p | grep -q libnss_wrapper || missing="$missing libnss-wrapper"; \
    if [ -n "$missing" ] && command -v apt-get; then \
      apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends $missing && rm -rf /var/lib/apt/lists/*; \
    elif ! python3 -m pip --version; then \
      echo 'Invalid BASE: it has neither pip nor apt-get (add Python 3.10 or later with pip, or rebuild it with deploy/base.sh)' >&2; exit 1; \
    fi
ARG PIP_PACKAGES=
# No virtual environment, which could hide the base image's packages. The .pth file makes Spark's own PySpark importable.
RUN set -f && PIP_BREAK_SYSTEM_PACKAGES=1 python3 -m pip install --no-cache-dir 'huggingface_hub>=0.34' $PIP_PACKAGES && \
    find /opt/spark/ -path '*/python/lib/*.zip' >"$(python3 -c 'import site; print(site.getsitepackages()[0])')/spark.pth"
COPY --from=made /opt/waggle /opt/waggle
COPY --from=made /opt/duckdb_jdbc.jar /opt/spark/jars/
# Java asks the system for the user's name, and Hadoop lets nobody in who has none.
# Spark looks for decom.sh there, and Apache's needs programs that a small base lacks.
RUN mkdir -p /opt/spark/work-dir && chown 185:0 /opt/spark/work-dir && chmod g+w /opt/spark/work-dir && \
    ln -sf /opt/waggle/decom.sh /opt/decom.sh && \
    { getent passwd 185 || echo 'spark:x:185:0:spark:/opt/spark/work-dir:/usr/sbin/nologin' >>/etc/passwd; }
USER 185
WORKDIR /opt/spark/work-dir
ENTRYPOINT ["/opt/waggle/entrypoint.sh"]
