package org.waggle.driver.train.swarm;

import java.util.Map;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.driver.train.rollout.NodeDecisions;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.driver.train.swarm.ExchangeStage.Taken;
import org.waggle.driver.train.swarm.OfferStage.Offered;

/** The peers that share groups with a run's nodes. */
interface Peers extends AutoCloseable {
    /**
     * Returns the groups offered in a round, one partition per node. A node that wants no external groups gets none.
     *
     * @param sharing the recipe's exchange settings
     * @param drawn the groups that the nodes sampled themselves
     */
    JavaRDD<Offered> offers(NodeDecisions decisions, Sharing sharing, Scored drawn);

    /**
     * Records which of a round's offers were accepted or rejected.
     *
     * @return metrics, including {@code exchange/rejected/REASON}
     */
    Map<String, Double> settle(NodeDecisions decisions, Scored drawn, Taken taken);

    @Override
    void close();
}
