package org.waggle.driver.cli.doctor;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.failure.ShortList;
import org.waggle.executor.engine.runtime.CudaErrors;
import org.waggle.executor.engine.runtime.PeerCopies;
import org.waggle.executor.engine.runtime.PeerCopies.Outcome;

/**
 * What {@link PeerCopies} finds between the GPUs of one process. A pair is named as {@code GPU 0 to GPU 1}.
 *
 * @param gpus how many GPUs were tested
 * @param wrong the pairs whose copies arrive wrong
 * @param refused the pairs to which the driver refuses peer access
 * @param failure the error that ended the tests; empty if there was none
 */
record CopyTests(int gpus, List<String> wrong, List<String> refused, String failure) implements Serializable {
    private static final String SUBJECT = "copies";
    private static final int NAMED_PAIRS = 4;

    /** Tests each ordered pair. An error of a GPU is an outcome, not an exception. */
    static CopyTests among(List<Integer> gpus) {
        List<String> wrong = new ArrayList<>();
        List<String> refused = new ArrayList<>();
        for (int from : gpus) {
            for (int to : gpus) {
                String pair = "GPU %d to GPU %d".formatted(from, to);
                try {
                    Outcome outcome = from == to ? Outcome.ARRIVES : PeerCopies.test(from, to);
                    if (outcome != Outcome.ARRIVES) {
                        (outcome == Outcome.REFUSED ? refused : wrong).add(pair);
                    }
                } catch (RuntimeException e) {
                    return new CopyTests(gpus.size(), wrong, refused, pair + ": " + CudaErrors.reason(e));
                }
            }
        }
        return new CopyTests(gpus.size(), wrong, refused, "");
    }

    /** Returns the findings for the process; none if it has fewer than two GPUs. */
    List<Finding> at(String place) {
        List<Finding> findings = new ArrayList<>();
        if (!failure.isEmpty()) {
            findings.add(Finding.failed(
                    SUBJECT, place, "cannot copy from " + failure, "check nvidia-smi, or leave one of them out"));
        }
        if (!wrong.isEmpty()) {
            findings.add(Finding.warning(
                    SUBJECT,
                    place,
                    throughHost("arrive wrong", wrong),
                    "check the machine's IOMMU and ACS settings; see docs/deploy/gpu.md#checking-a-gpu"));
        }
        if (!refused.isEmpty()) {
            findings.add(Finding.warning(
                    SUBJECT,
                    place,
                    throughHost("exceed the driver's limit on peers", refused),
                    "give each process at most eight GPUs"));
        }
        return findings.isEmpty() && gpus > 1
                ? List.of(Finding.ok(SUBJECT, place, "arrive intact between all %d GPUs".formatted(gpus)))
                : findings;
    }

    private static String throughHost(String fault, List<String> pairs) {
        return "direct copies %s from %s; runs copy through host memory instead, which is slower"
                .formatted(fault, ShortList.of(pairs, NAMED_PAIRS));
    }
}
