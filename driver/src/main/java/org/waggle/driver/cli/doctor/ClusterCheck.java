package org.waggle.driver.cli.doctor;

import static org.waggle.driver.cli.doctor.Finding.failed;
import static org.waggle.driver.cli.doctor.Finding.ok;
import static org.waggle.driver.cli.doctor.Finding.warning;

import java.util.List;
import java.util.function.Function;
import org.waggle.common.storage.ExclusiveCreate;
import org.waggle.driver.spark.ConfiguredCluster;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.runtime.CpuKernels;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.host.natives.CudaDriver;

/** One check of a cluster's setup. */
@FunctionalInterface
interface ClusterCheck {
    /** All checks, in display order. */
    List<ClusterCheck> ALL = List.of(
            ClusterCheck::present,
            ClusterCheck::java,
            sameAsDriver("spark", machine -> machine.versions().spark(), "use one Spark version everywhere"),
            sameAsDriver("arrow", Machine::arrow, "use Spark's own Arrow everywhere"),
            ClusterCheck::libtorch,
            ClusterCheck::kernels,
            ClusterCheck::gpus,
            ClusterCheck::folder,
            ClusterCheck::lease,
            ClusterCheck::clock,
            new ShuffleCheck(),
            new ExecutorMemoryCheck());

    /** The clock skew that causes a warning. Leases and logs carry timestamps, and a lease expires after a minute. */
    long CLOCK_WARNING_MILLIS = 2_000;

    /** The clock skew that fails the check: half the lease timeout. */
    long CLOCK_FAILURE_MILLIS = 30_000;

    /** Runs the check and returns its findings. */
    List<Finding> findings(Cluster cluster);

    private static List<Finding> present(Cluster cluster) {
        int count = cluster.executors().size();
        if (count > 0 && count < cluster.plannedExecutors() && !ConfiguredCluster.isDynamic(cluster.conf())) {
            return List.of(warning(
                    "executors",
                    "cluster",
                    "%d of %d answered".formatted(count, cluster.plannedExecutors()),
                    "the others are still starting, or the cluster has no room for them"));
        }
        return List.of(
                count > 0
                        ? ok("executors", "cluster", cluster.isLocal() ? "one process" : count + " answered")
                        : failed(
                                "executors",
                                "cluster",
                                "none responded",
                                "check in the master's UI that workers have enough free cores and memory"));
    }

    private static List<Finding> java(Cluster cluster) {
        return cluster.everywhere((location, machine) -> machine.versions().supportsJava()
                ? ok("java", location, machine.java())
                : failed(
                        "java",
                        location,
                        machine.java(),
                        "use Java %s: set spark.executorEnv.JAVA_HOME or change the image"
                                .formatted(machine.versions().requiredJava())));
    }

    private static ClusterCheck sameAsDriver(String subject, Function<Machine, String> version, String remedy) {
        return cluster -> cluster.everywhere((location, machine) -> {
            String found = version.apply(machine);
            String wanted = version.apply(cluster.driver());
            return found.equals(wanted)
                    ? ok(subject, location, found)
                    : failed(subject, location, found, remedy + "; the driver has " + wanted);
        });
    }

    private static List<Finding> libtorch(Cluster cluster) {
        return cluster.each((location, machine) -> machine.torchFailure().isEmpty()
                ? ok("libtorch", location, machine.torch())
                : failed("libtorch", location, machine.torchFailure(), "fix the reported error"));
    }

    private static List<Finding> kernels(Cluster cluster) {
        return cluster.each((location, machine) -> {
            CpuKernels kernels = machine.kernels();
            return kernels.isLoaded()
                    ? ok("kernels", location, kernels.instructionSet())
                    : warning("kernels", location, "none, so the CPU takes more time and memory", kernels.reason());
        });
    }

    private static List<Finding> gpus(Cluster cluster) {
        return cluster.each((location, machine) -> gpus(cluster, location, machine));
    }

    private static Finding gpus(Cluster cluster, String location, Machine machine) {
        List<String> there =
                machine.driverGpus().stream().map(CudaDriver.Gpu::describe).toList();
        String given =
                machine.sparkGpus().isEmpty() ? "none" : machine.sparkGpus().toString();
        String found = "%slibtorch sees %d%s"
                .formatted(
                        cluster.isLocal() ? "" : "Spark assigns each task %s, ".formatted(given),
                        machine.torchGpus(),
                        there.isEmpty() ? "" : " of " + String.join(", ", there));
        if (machine.torchGpus() == 0 && !machine.sparkGpus().isEmpty()) {
            return failed("gpus", location, found, machine.gpuRemedy());
        }
        if (!machine.seesAssignedGpus()) {
            return failed(
                    "gpus",
                    location,
                    found,
                    "the discovery script must list CUDA's indices; unset CUDA_VISIBLE_DEVICES on that host");
        }
        if (DeviceTests.devices(cluster.conf(), machine.sparkGpus(), machine.torchGpus())
                .isEmpty()) {
            String remedy =
                    there.size() > machine.torchGpus() ? machine.gpuRemedy() : "pass a visible GPU's index, or none";
            return failed(
                    "gpus",
                    location,
                    found + "; no match for --gpu " + cluster.conf().get(TaskGpus.GPU_SETTING),
                    remedy);
        }
        if (cluster.conf().get(TaskGpus.GPU_SETTING, "").equals(Libtorch.NO_GPU)) {
            return ok("gpus", location, found);
        }
        if (machine.torchGpus() == 0 && !there.isEmpty()) {
            return warning("gpus", location, found, machine.gpuRemedy());
        }
        return machine.torchGpus() > 0 && machine.sparkGpus().isEmpty() && !cluster.isLocal()
                ? warning("gpus", location, found, "set spark.executor.resource.gpu.amount, .discoveryScript")
                : ok("gpus", location, found);
    }

    private static List<Finding> folder(Cluster cluster) {
        List<Finding> trips = cluster.everywhere(
                (location, machine) -> machine.folderFailure().isEmpty()
                        ? ok("folder", location, "reads and writes")
                        : failed(
                                "folder",
                                location,
                                machine.folderFailure(),
                                "put the run (--run) on shared storage: hdfs:, s3a:"));
        int expected = cluster.isLocal() ? 1 : cluster.executors().size() + 1;
        return cluster.left() >= expected || trips.stream().anyMatch(trip -> trip.verdict() == Finding.Verdict.FAILED)
                ? trips
                : List.of(failed(
                        "folder",
                        "driver",
                        "sees %d of %d files that were written".formatted(cluster.left(), expected),
                        "put the run (--run) on shared storage: hdfs:, s3a:"));
    }

    private static List<Finding> lease(Cluster cluster) {
        return List.of(cluster.leaseWeakness()
                .map(weakness -> warning("lease", "driver", weakness, ExclusiveCreate.REMEDY))
                .orElse(ok("lease", "driver", "excludes a second driver")));
    }

    private static List<Finding> clock(Cluster cluster) {
        return cluster.each((location, machine) -> {
            long off = cluster.span().off(machine.clockMillis());
            String found =
                    off == 0 ? "agrees with the driver's" : "at least %.1f s off the driver's".formatted(off / 1e3);
            if (off > CLOCK_FAILURE_MILLIS) {
                return failed("clock", location, found, "synchronise clocks (NTP)");
            }
            return off > CLOCK_WARNING_MILLIS
                    ? warning("clock", location, found, "synchronise clocks (NTP)")
                    : ok("clock", location, found);
        });
    }
}
