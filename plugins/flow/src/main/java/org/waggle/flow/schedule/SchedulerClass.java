package org.waggle.flow.schedule;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.failure.RunException;

/** One of diffusers' schedulers for a {@link BetaProcess}, with its defaults for the keys of that process. */
record SchedulerClass(String name, double betaStart, double betaEnd, String betaSchedule) {
    static final SchedulerClass DDPM = withDdpmBetas("DDPMScheduler");
    static final SchedulerClass DDIM = withDdpmBetas("DDIMScheduler");
    static final SchedulerClass LCM = new SchedulerClass("LCMScheduler", 0.00085, 0.012, "scaled_linear");

    static final String KEY = "_class_name";

    /** The schedulers that DDIM replaces. They solve the same process, so DDIM can sample their models. */
    private static final List<SchedulerClass> SOLVERS = Stream.concat(
                    Stream.of(
                                    "PNDMScheduler",
                                    "LMSDiscreteScheduler",
                                    "EulerDiscreteScheduler",
                                    "EulerAncestralDiscreteScheduler",
                                    "DPMSolverMultistepScheduler",
                                    "DPMSolverSinglestepScheduler",
                                    "DEISMultistepScheduler",
                                    "UniPCMultistepScheduler",
                                    "SASolverScheduler")
                            .map(SchedulerClass::withDdpmBetas),
                    Stream.of(
                                    "HeunDiscreteScheduler",
                                    "KDPM2DiscreteScheduler",
                                    "KDPM2AncestralDiscreteScheduler",
                                    "DPMSolverSDEScheduler")
                            .map(name -> new SchedulerClass(name, 0.00085, 0.012, "linear")))
            .toList();

    private static SchedulerClass withDdpmBetas(String name) {
        return new SchedulerClass(name, 1e-4, 0.02, "linear");
    }

    /** Returns the scheduler class that a configuration declares, or throws if that class is unsupported. */
    static SchedulerClass of(ConfigNode config) {
        String name = config.text(KEY, DDPM.name);
        if (name.startsWith("EDM")) {
            throw RunException.input(
                    "Cannot read %s: unsupported scheduler %s (DDIM cannot replace it: it scales the denoiser's input"
                            + " and timestep in another way; if the model was not trained with it, save the pipeline"
                            + " with its original scheduler)",
                    config.where(), name);
        }
        List<SchedulerClass> all =
                Stream.concat(Stream.of(DDPM, DDIM, LCM), SOLVERS.stream()).toList();
        List<String> names = all.stream().map(SchedulerClass::name).toList();
        if (!names.contains(name)) {
            throw config.unsupported(KEY, name, String.join(", ", names));
        }
        return all.get(names.indexOf(name));
    }

    /** Returns whether DDIM is used in place of this scheduler. */
    boolean isReplaced() {
        return SOLVERS.contains(this);
    }
}
