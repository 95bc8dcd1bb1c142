title: >-
  Skywork-Reward-V2: Scaling Preference Data Curation via Human-AI Synergy
arxiv: "2507.01352"
purpose: reward-modeling
names: [curate, score]
summary: >-
  Flips or drops mislabelled preference pairs, here where a gold reward model (--gold) and a second reward agree.
deviations: >-
  Only the automatic second stage is implemented: you supply the verified labels for the gold reward model. The judge
  gets no retrieved examples.
command: ./waggle curate preferences.jsonl --reward ensemble.yaml --gold gold.yaml --out curated
outcome: >-
  It finds most planted label flips, but also flips or drops many correct pairs. A model trained on the result gains a
  little.
results: results/reward-modeling.md#curation
