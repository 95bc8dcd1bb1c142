title: >-
  Secrets of RLHF in Large Language Models Part II: Reward Modeling
arxiv: "2401.06080"
purpose: reward-modeling
names: [ensemble, curate]
summary: Measures preference strength with an ensemble, then flips, smooths and adds margins to the labels.
deviations: >-
  A weak pair is flipped only if the ensemble contradicts it by more than its members' standard deviation. The
  contrastive loss and MetaRM are not implemented.
command: ./waggle curate preferences.jsonl --reward ensemble.yaml --out curated
outcome: >-
  It corrects most planted label flips with good precision; the effect on a model trained on the result was not
  measured.
results: results/reward-modeling.md#curation
