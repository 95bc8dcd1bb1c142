package org.waggle.service.call;

import org.jspecify.annotations.Nullable;
import org.waggle.common.warning.Warning;
import org.waggle.driver.train.script.ScriptChannel;
import org.waggle.service.run.Job;
import org.waggle.service.run.JobOutput;
import org.waggle.service.run.Order;
import org.waggle.service.store.RunDirectory;

/** Starts trainings and evaluations, and follows them by their handles. */
record JobCalls(Caller caller) {
    /** Returns the run's folder at once. */
    String start(String handle, Order order) {
        return hold(handle, caller.service().start(caller.spark(), order, caller.isRemote()));
    }

    String attach(String handle, String id) {
        return hold(handle, caller.service().attach(caller.storage(), id));
    }

    JobOutput.Portion poll(String handle, long offset, boolean isOwner) throws InterruptedException {
        if (isOwner) {
            job(handle).noteContact();
        }
        return job(handle).output().after(offset);
    }

    String result(String handle) throws Throwable {
        return job(handle).result();
    }

    void cancel(String handle) {
        job(handle).cancel();
    }

    void warn(String handle, Warning warning) {
        job(handle).console().record(warning, 0);
    }

    /** Sends a request of {@link org.waggle.driver.table.StepChannel}. */
    String ask(String handle, String request) {
        return job(handle).steps().ask(request);
    }

    void release(String handle) {
        job(handle).release();
    }

    /** Answers the latest call to the script's reward functions, if there was one, and waits for the next. */
    String exchange(String handle, @Nullable String answer) {
        ScriptChannel script = job(handle).steps().script();
        if (answer != null) {
            script.answer(answer);
        }
        return script.next();
    }

    String weights(String handle) {
        return job(handle).steps().script().weights().folder();
    }

    private String hold(String handle, Job job) {
        caller.handles().put(handle, job);
        return RunDirectory.plain(caller.spark().sparkContext(), job.folder());
    }

    private Job job(String handle) {
        return caller.handles().get(handle, Job.class);
    }
}
