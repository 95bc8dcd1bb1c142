package org.waggle.common.swarm;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import org.apache.hadoop.conf.Configuration;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.data.SharedGroup.SharedCompletion;
import org.waggle.common.data.StopReason;
import org.waggle.common.spi.Draw;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;

/** A shared swarm folder with a clock that the test controls. */
final class TestSwarm {
    static final PeerLimits LIMITS = new PeerLimits(64 * 1024, 16, 8, 1024, 60, 1 << 20);
    static final MuteRecipe MUTE = new MuteRecipe(4, 0, 10);
    static final String TASK = "sums";

    final Storage storage;
    final Path local;
    private final String root;
    long nowMillis = Instant.parse("2024-03-01T12:02:00Z").toEpochMilli();
    private final Map<String, Identity> identities = new HashMap<>();

    TestSwarm(Path local) {
        this(local, new Configuration(), "file");
    }

    private TestSwarm(Path local, Configuration configuration, String scheme) {
        this.local = local;
        this.storage = new Storage(configuration);
        this.root = scheme + "://" + local.resolve("meeting");
    }

    /** Creates one on a file system that can deny access. */
    static TestSwarm guarded(Path local) {
        return new TestSwarm(local, GuardedFileSystem.configuration(), GuardedFileSystem.SCHEME);
    }

    /** Selects every examined group. */
    record First() implements Draw {
        @Override
        public List<GroupSummary> taken(List<GroupSummary> examined, int external) {
            return examined;
        }
    }

    Identity identity(String job) {
        return identities.computeIfAbsent(job, key -> Identity.fresh());
    }

    InstantSource clock() {
        return () -> Instant.ofEpochMilli(nowMillis);
    }

    SwarmRules meet() {
        return meet(new TrustRecipe.Any(), LIMITS, Unverifiable.REFUSE, "");
    }

    SwarmRules meet(TrustRecipe trust, PeerLimits limits, Unverifiable unverifiable, String replay) {
        return new Rules(root, "bees", trust, 600, unverifiable, limits, MUTE, false, replay);
    }

    private record Rules(
            String path,
            String swarm,
            TrustRecipe trust,
            int stalenessSeconds,
            Unverifiable unverifiable,
            PeerLimits limits,
            MuteRecipe mute,
            boolean needsLogp,
            String replay)
            implements SwarmRules {}

    org.apache.hadoop.fs.Path swarm() {
        return new org.apache.hadoop.fs.Path(root + "/bees/v1");
    }

    org.apache.hadoop.fs.Path exchange(String job) {
        return new org.apache.hadoop.fs.Path(
                local.resolve("runs/" + job + "/exchange").toUri().toString());
    }

    Member member(String job) {
        return member(job, job, "policy");
    }

    /** Returns a job's node, which may sign with another job's key. */
    Member member(String signer, String job, String node) {
        return new Member(identity(signer), node, job, "tiny", TASK, "exact-match");
    }

    PeerFolder join(Member member, SwarmRules meet) {
        return PeerFolder.open(storage, meet, member, tasks(), exchange(member.run()), clock());
    }

    PeerFolder join(String job) {
        return join(job, meet());
    }

    PeerFolder join(String job, SwarmRules meet) {
        return join(job, meet, 0);
    }

    /** Rejoins the swarm after a completed round. */
    PeerFolder join(String job, SwarmRules meet, int finished) {
        return PeerFolder.open(storage, meet, member(job), tasks(), exchange(job), clock())
                .after(finished);
    }

    static Map<String, List<Task>> tasks() {
        return Map.of(TASK, List.of(new Sums()));
    }

    BatchValidator checks() {
        return new BatchValidator(meet(), new Trust(true, java.util.Set.of()), tasks());
    }

    /** Returns a round's groups of addition problems, starting at {@code first} + 1000. */
    static List<SharedGroup> groups(int round, int first, int count) {
        List<SharedGroup> groups = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            groups.add(group(round, i, first + i, "no idea 🐝"));
        }
        return groups;
    }

    static List<SharedGroup> groups(DrawResult drawn) {
        return drawn.groups().stream().map(DrawResult.Taken::group).toList();
    }

    static SharedGroup group(int round, int ordinal, int left, String text) {
        return new SharedGroup(
                "policy",
                round,
                ordinal,
                round - 1,
                Sums.problem(left, 1_000),
                List.of(
                        completion(Integer.toString(left + 1_000), OptionalDouble.empty()),
                        completion(text, OptionalDouble.empty())));
    }

    static SharedCompletion completion(String text, OptionalDouble logp) {
        return new SharedCompletion(text, StopReason.END_OF_SEQUENCE, logp);
    }

    BatchHeader header(String job, List<SharedGroup> groups) {
        Member member = member(job);
        return new BatchHeader(
                "bees",
                member.run(),
                member.node(),
                groups.get(0).round(),
                member.model(),
                groups.get(0).policyVersion(),
                member.task(),
                member.verifier(),
                nowMillis,
                groups.stream()
                        .map(group -> GroupHash.id(identity(job).key(), group))
                        .toList());
    }

    /** Writes a file to the path that its name determines. */
    void put(OfferName name, byte[] bytes) {
        org.apache.hadoop.fs.Path file = name.path(swarm());
        storage.makeFolder(file.getParent());
        storage.replace(file, bytes);
    }

    List<org.apache.hadoop.fs.Path> files() {
        List<org.apache.hadoop.fs.Path> files = new ArrayList<>();
        for (var bucket : storage.list(swarm())) {
            for (var first : storage.list(bucket.getPath())) {
                for (var second : storage.list(first.getPath())) {
                    storage.list(second.getPath()).forEach(file -> files.add(file.getPath()));
                }
            }
        }
        return files;
    }

    /** Counts a draw's refusals by their reasons. */
    static Map<Rejection, Integer> rejected(DrawResult drawn) {
        return drawn.receipt(DrawResult.Use.all(0, 0)).rejected();
    }
}
