title: >-
  Temporal Self-Rewarding Language Models: Decoupling Chosen-Rejected via Past-Future
arxiv: "2508.06026"
purpose: self-improvement
names: [temporal-self-rewarding, rescore]
summary: >-
  Self-rewarding DPO that takes rejected completions from the initial model and chosen ones from a look-ahead copy.
deviations: >-
  The first round's samples serve as the initial model's, so all rounds use the same prompts. The grading prompt is
  Waggle's own.
command: >-
  ./waggle compare recipes/arms/temporal-self-rewarding.yaml
outcome: >-
  Over twelve rounds with a reward model, past rejected completions keep the gold reward rising while iterative DPO
  declines. Self-grading and the look-ahead copy are not measured.
results: plugins/research/docs/results.md#policies-against-a-learned-reward
