package org.waggle.flow.sampler;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Moments;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.common.failure.Check;
import org.waggle.flow.denoise.Chain;
import org.waggle.flow.denoise.Denoising;
import org.waggle.flow.denoise.Particle;

/**
 * Diffusion tree sampling (DTS, arXiv:2506.20701). A group has one tree of partly denoised latents. Each rollout
 * descends by the children's values to a node with fewer than width × visits^α children, denoises from there, and backs
 * its terminal reward up:
 *
 * <pre>v(x) = log(mean over children of exp(λ v)) / λ</pre>
 *
 * A sample is a descent by exp(λ v), which calls no model. The search variant DTS* descends by UCT, backs up the
 * maximum, and returns the best leaves.
 */
@Doc("Diffusion: grows one tree of denoising paths for each group, and samples or searches it by rewards (DTS, DTS*).")
public record TreeSampling(
        @Default("20") @Doc(STEPS) int steps,
        @Default("1") @Doc(NOISE) double noise,

        @Default("128")
        @Doc(
                "Rollouts that grow a group's tree, >= 1. The first width^(1 / (1 - alpha)), 32 by default, all start from new noise, as in best-of-N.")
        int rollouts,

        @Default("5")
        @Doc("Number of evenly spaced steps at which the tree branches, the initial noise included; capped at steps.")
        int branchings,

        @Default("10") @Doc("Lambda, the inverse temperature of the reward, > 0. A search does not use it.")
        double lambda,

        @Default("2") @Doc("C of progressive widening, >= 1: a node has up to C × visits^alpha children.")
        double width,

        @Default("0.8") @Doc("Exponent of progressive widening, in (0, 1).")
        double alpha,

        @Default("false") @Doc("Search for the highest reward (DTS*) instead of sampling the tilted distribution.")
        boolean search,

        @Default("1")
        @Doc(
                "UCT constant of a search, in standard deviations of the tree's rewards, >= 0. Higher values favor rarely visited nodes.")
        double exploration)
        implements DenoisingSampler {
    public TreeSampling {
        DenoisingSampler.check(steps, noise);
        Check.that(rollouts >= 1, "rollouts", rollouts, "must be >= 1");
        Check.that(branchings >= 1, "branchings", branchings, "must be >= 1");
        branchings = Math.min(branchings, steps);
        Check.positive("lambda", lambda);
        Check.that(width >= 1 && Double.isFinite(width), "width", width, "must be >= 1");
        Check.that(alpha > 0 && alpha < 1, "alpha", alpha, "must be in (0, 1)");
        Check.nonNegative("exploration", exploration);
    }

    private static final class Node {
        private final Particle path;
        private final List<Node> children = new ArrayList<>();
        private double value;
        private Moments rewards = Moments.NONE;

        Node(Particle path) {
            this.path = path;
        }

        double visits() {
            return rewards.count();
        }

        double[] ofChildren(ToDoubleFunction<Node> number) {
            return children.stream().mapToDouble(number).toArray();
        }

        Stream<Node> leaves() {
            return children.isEmpty() ? Stream.of(this) : children.stream().flatMap(Node::leaves);
        }
    }

    @Override
    public List<Particle> denoise(Denoising run) {
        List<Particle> samples = run.paths();
        Map<Integer, Node> roots = new TreeMap<>();
        samples.forEach(sample -> roots.putIfAbsent(sample.request(), new Node(sample)));
        for (int rollout = 0; rollout < rollouts; rollout++) {
            grow(run, List.copyOf(roots.values()), rollout);
        }
        return samples.stream()
                .map(sample -> sample.at(read(Objects.requireNonNull(roots.get(sample.request())), sample)
                        .path
                        .latent()))
                .toList();
    }

    /** Adds one rollout to each tree. The trees advance together, so that the denoiser sees batches. */
    private void grow(Denoising run, List<Node> roots, int rollout) {
        Chain chain = run.chain();
        List<List<Node>> trails = roots.stream()
                .map(root -> descent(root, root.path.seed().at("descent").at(rollout)))
                .toList();
        for (int depth = 0; depth < branchings; depth++) {
            int level = depth;
            List<List<Node>> growing =
                    trails.stream().filter(trail -> trail.size() == level + 1).toList();
            List<Particle> starts = growing.stream()
                    .map(trail -> {
                        Seed seed = trail.get(0).path.seed().at("rollout").at(rollout);
                        Particle start = trail.get(level).path.with(seed);
                        return level == 0 ? start.at(chain.initial(seed)) : start;
                    })
                    .toList();
            List<Particle> reached = chain.run(
                    starts, depth * steps / branchings, (depth + 1) * steps / branchings, chain.untrained(noise));
            for (int i = 0; i < reached.size(); i++) {
                Node child = new Node(reached.get(i));
                growing.get(i).get(depth).children.add(child);
                growing.get(i).add(child);
            }
        }
        double[] rewards = run.rewards(
                trails.stream().map(trail -> trail.get(branchings).path).toList());
        IntStream.range(0, rewards.length).forEach(i -> backUp(trails.get(i), rewards[i]));
    }

    /**
     * Selects the tree node to expand, and returns the nodes from the root to it. The descent stops at a parent of
     * leaves at the latest.
     */
    private List<Node> descent(Node root, Seed seed) {
        List<Node> trail = new ArrayList<>(List.of(root));
        Node node = root;
        double bonus = exploration * root.rewards.deviation();
        while (trail.size() < branchings
                && node.children.size() >= Math.max(1, width * Math.pow(node.visits(), alpha))) {
            double logVisits = Math.log(node.visits());
            node = node.children.get(
                    search
                            ? Softmax.argmax(node.ofChildren(
                                    child -> child.value + bonus * Math.sqrt(logVisits / child.visits())))
                            : Softmax.draw(node.ofChildren(child -> child.value), lambda, seed.at(trail.size())));
            trail.add(node);
        }
        return trail;
    }

    private void backUp(List<Node> trail, double reward) {
        for (int depth = branchings; depth >= 0; depth--) {
            Node node = trail.get(depth);
            double[] values = depth == branchings ? new double[] {reward} : node.ofChildren(child -> child.value);
            node.value = search ? values[Softmax.argmax(values)] : Softmax.softMean(values, lambda);
            node.rewards = node.rewards.and(Moments.of(reward));
        }
    }

    private Node read(Node root, Particle sample) {
        if (search) {
            return root.leaves()
                    .sorted(Comparator.comparingDouble(leaf -> -leaf.value))
                    .toList()
                    .get((sample.sample() - root.path.sample()) % rollouts);
        }
        Node node = root;
        for (int depth = 0; depth < branchings; depth++) {
            node = node.children.get(Softmax.draw(
                    node.ofChildren(child -> child.value),
                    lambda,
                    sample.seed().at("read").at(depth)));
        }
        return node;
    }
}
