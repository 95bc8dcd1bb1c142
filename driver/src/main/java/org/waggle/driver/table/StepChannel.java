package org.waggle.driver.table;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.driver.run.journal.StepListener;
import org.waggle.driver.train.plan.Schedule;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.script.ScriptChannel;

/**
 * Lets another thread steer a run by request and reply, so that Python needs no callback server.
 *
 * <p>The caller sees each step once. After a rollback, the channel repeats the caller's requests for the repeated
 * steps.
 */
public final class StepChannel implements StepListener {
    private static final String CLOSED = "";

    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> replies = new LinkedBlockingQueue<>();
    private final ScriptChannel script;
    private volatile boolean closed;

    // Only the training thread uses these.
    private final Map<Integer, List<Request>> history = new HashMap<>();
    private int announced = -1;
    private boolean owesReply;
    private boolean isSteered;

    private enum Request {
        NEXT,
        EVALUATE,
        SAVE,
        FINISH
    }

    public StepChannel(ScriptChannel script) {
        this.script = script;
    }

    @Override
    public ScriptChannel script() {
        return script;
    }

    /**
     * Sends a request and waits for the reply: a JSON object, or an empty string once the channel is closed.
     *
     * @param request {@code NEXT} first returns the run's plan, and then trains a step and returns its metrics.
     *     {@code EVALUATE}, {@code SAVE} and {@code FINISH} apply to that step, as in {@link StepListener.Paused}.
     */
    public String ask(String request) {
        if (closed) {
            return CLOSED;
        }
        requests.add(Request.valueOf(request));
        return ScriptChannel.take(replies);
    }

    /** Unblocks the caller's thread and the training thread. A run that has not ended continues on its own. */
    public void close() {
        closed = true;
        requests.add(Request.NEXT);
        replies.add(CLOSED);
    }

    @Override
    public void start(Schedule schedule, int finished) {
        if (announced < 0) {
            announced = finished;
            nextRequest();
            isSteered = !closed;
            replies.add(plan(schedule, finished));
            nextRequest();
        } else if (owesReply && !closed && finished >= announced) {
            throw new RunException(
                    FailureKind.LOST,
                    "Cannot evaluate step %d: executors were lost after its checkpoint (resume the run)"
                            .formatted(announced));
        }
    }

    private static String plan(Schedule schedule, int finished) {
        Step first = schedule.at(1);
        return JsonNodeFactory.instance
                .objectNode()
                .put("finished", finished)
                .put("steps", schedule.size())
                .put("rows", first.passes().usedRows())
                .put("passes", first.passes().after(schedule.size()))
                .put("updates_per_step", first.phase().updatesPerStep())
                .put("updates", first.phase().updates())
                .toString();
    }

    @Override
    public void after(Paused paused) {
        int step = paused.step().number();
        history.getOrDefault(step, List.of()).forEach(request -> serve(request, paused));
        if (step > announced) {
            announced = step;
            owesReply = true;
        }
        boolean isSeen = !closed;
        while (step == announced && owesReply && !closed) {
            ObjectNode reply = JsonNodeFactory.instance.objectNode().put("step", step);
            paused.numbers().forEach(reply.putObject("numbers")::put);
            replies.add(reply.toString());
            Request request = nextRequest();
            owesReply = request != Request.NEXT;
            if (owesReply) {
                history.computeIfAbsent(step, key -> new ArrayList<>()).add(request);
                serve(request, paused);
            }
        }
        boolean missesEvaluation = paused.step().isEvaluated()
                && !history.getOrDefault(step, List.of()).contains(Request.EVALUATE);
        if (isSteered && closed && step == announced && (!isSeen || missesEvaluation)) {
            // The caller's early stopping and its best checkpoint must not miss this step.
            paused.leaveIfStopped();
        }
    }

    private static void serve(Request request, Paused paused) {
        switch (request) {
            case EVALUATE -> paused.evaluate();
            case SAVE -> paused.save();
            case FINISH -> paused.finish();
            case NEXT -> throw new IllegalArgumentException("NEXT ends the pause");
        }
    }

    private Request nextRequest() {
        return closed ? Request.NEXT : ScriptChannel.take(requests);
    }
}
