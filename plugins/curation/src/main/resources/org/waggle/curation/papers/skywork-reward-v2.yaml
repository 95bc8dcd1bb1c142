title: >-
  Skywork-Reward-V2: Scaling Preference Data Curation via Human-AI Synergy
arxiv: "2507.01352"
purpose: reward-modeling
names: [curate, score]
summary: >-
  Flips or drops mislabelled preference pairs, here where a gold reward model (--gold) and a second reward agree.
deviations: >-
  You run the rounds of the first stage, with --review and --verified. Retrieval is by the TF-IDF of prompts, without
  generated attributes, and finds verified examples for a judged pair; the paper's finds new pairs that resemble the
  errors on verified ones.
command: ./waggle curate preferences.jsonl --reward ensemble.yaml --gold gold.yaml --out curated
outcome: >-
  It finds most planted label flips, but also flips or drops many correct pairs. A model trained on the result gains a
  little. Reviewing an eighth of the pairs halves the remaining noise, and examples help a small judge with a few pairs.
results: plugins/curation/docs/results.md#curation
