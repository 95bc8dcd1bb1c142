title: >-
  Secrets of RLHF in Large Language Models Part II: Reward Modeling
arxiv: "2401.06080"
purpose: reward-modeling
names: [meta-rm, contrastive, ensemble, curate]
experimental: [contrastive]
summary: >-
  Corrects labels by their strength under an ensemble, and adds a contrastive loss and meta-learning (MetaRM).
deviations: >-
  A weak pair is flipped only if the ensemble contradicts it by more than its members' standard deviation. The
  contrastive loss is SimCSE, with dropout on the last hidden state and the pair's other text as the only negative.
  MetaRM separates pairs of a policy's completions instead of whole groups.
command: |-
  ./waggle curate preferences.jsonl --reward ensemble.yaml --out curated
  ./waggle compare recipes/arms/meta-rm.yaml
outcome: >-
  Curation corrects most planted label flips, but a model trained on the result is no better. Neither the contrastive
  loss nor MetaRM helps under a shift of the policy.
results: plugins/curation/docs/results.md#curation
