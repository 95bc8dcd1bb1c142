package org.waggle.driver.run.memory;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.run.memory.estimate.Device;
import org.waggle.driver.run.memory.estimate.MemoryNeed;
import org.waggle.driver.run.memory.estimate.MemoryPlan;
import org.waggle.driver.run.memory.estimate.ProcessGpus;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.spark.ConfiguredCluster;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.LanePins;
import org.waggle.driver.spark.OnlyProcess;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.StateStorages;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.engine.DeviceShard;
import org.waggle.executor.engine.DeviceValues;

/** A run on given executors: what it offloads or recomputes, where its state is, and how much memory that takes. */
public final class PlacedRun {
    private final RunMemory given;
    private final SparkConf conf;
    private final int executors;
    private final Hardware hardware;
    private final RunMemory resolved;
    private final Device device;

    /** Plans a run's memory placement for the given number of executors, each with the given hardware. */
    public PlacedRun(RunMemory run, SparkConf conf, int executors, Hardware hardware) {
        this.given = run;
        this.conf = conf;
        this.executors = Math.max(1, executors);
        this.hardware = hardware;
        this.resolved = hardware.gpu() > 0 ? offloadedOnAllGpus() : fittedToCpus();
        this.device = hardware.gpu() == 0 ? Device.cpu(hardware.cpu()) : gpuDevice();
    }

    private Device gpuDevice() {
        if (holdsState(resolved)) {
            return Device.GPU_WITH_STATE;
        }
        return StateStorages.passesByReference(conf, given.engine(), nodes()) ? Device.GPU_IN_ONE_PROCESS : Device.GPU;
    }

    private int nodes() {
        return given.recipe().allNodes().size();
    }

    private RunMemory fittedToCpus() {
        // The choice holds for all executors of a cluster, and only one of them was asked about its CPU and kernels.
        Device cpu = SparkSessions.isOneProcess(conf) ? Device.cpu(hardware.cpu()) : Device.CPU;
        double heap = onExecutor(given.need(cpu)).heapBytes();
        double room = new HostRoom(conf, hardware).assured(heap);
        RunMemory checkpointed = new CpuFit(cpu, room, lanes()).checkpointed(given);
        // An executor without the kernels keeps no activations.
        CpuFit withKernels = new CpuFit(Device.cpu(hardware.cpu()), room, lanes());
        boolean meetsRollouts = SparkSessions.isOneProcess(conf) || LanePins.suit(given.engine(), nodes(), executors);
        return meetsRollouts ? withKernels.reusing(checkpointed, given.engine().gradientCheckpointing()) : checkpointed;
    }

    /**
     * With more GPUs, less is offloaded, but never so little that a state which fits one GPU would have to leave. A
     * divided model is exempt: one GPU could hold it only by offloading its base.
     */
    private RunMemory offloadedOnAllGpus() {
        RunMemory spread = offloaded(given.onGpusOf(conf));
        boolean isDivided = spread.gpus().span(given.engine()) > 1;
        return spread.gpus().count() > 1 && !isDivided && !holdsState(spread) && fitsOneGpu()
                ? offloaded(given).onGpusOf(conf)
                : spread;
    }

    private RunMemory offloaded(RunMemory run) {
        return fit().offloaded(run);
    }

    GpuFit fit() {
        return GpuFit.of(gpuBytes(), conf, given.engine());
    }

    private boolean fitsOneGpu() {
        return holdsState(offloaded(given));
    }

    /**
     * Plans a run's memory placement from Spark's settings alone, without querying executors. Assumes the host memory
     * of this process.
     */
    public static PlacedRun fromSettings(RunMemory run, SparkConf conf) {
        return new PlacedRun(
                run, conf, ConfiguredCluster.of(conf).executors(), Hardware.here(GpuSize.fromSettings(conf)));
    }

    /** Plans a run's memory placement on a session's executors, assuming that all have the same hardware. */
    public static PlacedRun on(JavaSparkContext spark, RunMemory run) {
        Hardware hardware = Hardware.ofExecutor(spark);
        return new PlacedRun(run, spark.getConf(), executors(spark), hardware);
    }

    /** Returns the recipe, with {@code engine.offload} resolved on GPUs, and gradient checkpointing on CPUs. */
    public Recipe recipe() {
        return resolved.recipe();
    }

    /** Returns what each phase keeps of its rollouts' activations, by name. A phase that keeps none is absent. */
    public Map<String, ActivationReuse> reuse() {
        return resolved.reuse(device);
    }

    /** Returns the storage for the training state. {@code spark} must be the session that the run was placed on. */
    public StateStorage holding(JavaSparkContext spark) {
        return device.holdsState()
                ? new StateStorage.OnDevice(new DeviceShard.Place(
                        DeviceValues.newOwner(),
                        OnlyProcess.gpus(spark),
                        given.engine().threadsPerLane(),
                        arithmetic()))
                : StateStorages.inMemory(spark, given.engine(), nodes());
    }

    /**
     * Returns the arithmetic that this run would have with one GPU, or with several executors, so that more of them
     * give the same weights.
     */
    DeviceShard.Arithmetic arithmetic() {
        return SparkSessions.isOneProcess(conf) && fitsOneGpu()
                ? DeviceShard.Arithmetic.FUSED
                : DeviceShard.Arithmetic.AS_ON_HOST;
    }

    /** Returns each lane's {@code ScoringRoom}; empty on the CPU. */
    public OptionalLong scoringBytes() {
        int lanes = Math.min(lanes(), gpus().mostOnOne(given.engine().rolloutLanes()));
        double taken = need().gpuGenerationBytes(RunMemory.searchesWithRewards(recipe()) ? lanes : 0);
        return device.isGpu()
                ? OptionalLong.of((long) (GpuFit.USABLE * gpuBytes() - taken) / lanes)
                : OptionalLong.empty();
    }

    private boolean holdsState(RunMemory run) {
        return fit().mayHoldState() && gpuBytesForState(run) <= gpuBytes();
    }

    /** Returns the minimum GPU memory, in bytes, for also keeping the training state on the GPU. */
    double gpuBytesForState() {
        return gpuBytesForState(device.isGpu() ? resolved : given);
    }

    private double gpuBytesForState(RunMemory run) {
        return run.need(Device.GPU_WITH_STATE).gpuBytes(TaskGpus.tasksPerGpu(conf)) / GpuFit.USABLE;
    }

    /** Returns the most lanes that an executor runs at once on its CPUs, or on one GPU. */
    int lanes() {
        if (hardware.gpu() > 0) {
            return TaskGpus.tasksPerGpu(conf);
        }
        // By default, an executor outside a container takes all cores of its machine.
        return new HostRoom(conf, hardware).isInContainer()
                ? ConfiguredCluster.of(conf).cores()
                : conf.getInt("spark.executor.cores", Integer.MAX_VALUE);
    }

    /** Returns the GPU memory that the run may use. */
    long gpuBytes() {
        return GpuSize.allowed(conf, hardware.gpu());
    }

    /** Returns the run with a memory-saving recipe change applied; empty if the resulting settings are invalid. */
    Optional<PlacedRun> after(Remedy remedy) {
        return Optional.of(remedy.applyTo(given))
                .filter(RunMemory::isValid)
                .map(run -> new PlacedRun(run, conf, executors, hardware));
    }

    /** Returns whether the executors have the memory for the run, even if a micro-batch holds its longest item. */
    public boolean fits() {
        return new MemoryCheck(withLongestItem())
                .results().stream().allMatch(result -> result.advice().isEmpty());
    }

    /** Returns the run with its longest item as a micro-batch, which only the plan for a GPU counts by itself. */
    PlacedRun withLongestItem() {
        return device.isGpu() ? this : new PlacedRun(given.withLongestItem(), conf, executors, hardware);
    }

    /** Returns the run before it was placed, on one GPU. */
    RunMemory given() {
        return given;
    }

    MemoryNeed need() {
        return resolved.need(device);
    }

    ExecutorNeed onExecutor(MemoryNeed need) {
        return onOneOf(executors, need);
    }

    ExecutorNeed onOneOf(int count, MemoryNeed need) {
        int cores =
                ConfiguredCluster.statesCores(conf) ? ConfiguredCluster.of(conf).cores() : hardware.cores();
        return new ExecutorNeed(need, conf, count, cores);
    }

    /** Returns this run on the executors that the session has now. */
    public PlacedRun recounted(JavaSparkContext spark) {
        return new PlacedRun(given, conf, executors(spark), hardware);
    }

    private static int executors(JavaSparkContext spark) {
        return ConfiguredCluster.isDynamic(spark.getConf())
                ? ConfiguredCluster.of(spark.getConf()).executors()
                : EveryExecutor.displayNames(spark).size();
    }

    MemoryPlan plan(int part, int node) {
        return resolved.plan(part, node, device);
    }

    /** Returns the plan that a model has on a GPU, or would have there without the choices made for CPUs. */
    MemoryPlan gpuPlan(int part, int node) {
        return device.isGpu() ? plan(part, node) : given.plan(part, node, Device.GPU);
    }

    ProcessGpus gpus() {
        return resolved.gpus();
    }

    Device device() {
        return device;
    }

    SparkConf conf() {
        return conf;
    }

    int executors() {
        return executors;
    }

    Hardware hardware() {
        return hardware;
    }
}
