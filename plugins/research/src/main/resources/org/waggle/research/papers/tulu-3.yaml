title: >-
  TÜLU 3: Pushing Frontiers in Open Language Model Post-Training
arxiv: "2411.15124"
purpose: policy-optimization
names: [rlvr, tulu-dpo]
summary: A pipeline of SFT, length-normalized DPO and PPO with verifiable rewards.
deviations: >-
  The critic is the frozen reward model plus a trained value head on the policy, not a separately trained model. The
  recipes rank pairs by a verifier instead of an LLM judge, and the 8B recipe has not been run.
command: |-
  ./waggle train recipes/testbeds/typos-start.yaml --run typos-start
  ./waggle compare recipes/arms/tulu-3.yaml
outcome: >-
  Off-policy completions improve DPO, and RLVR improves on DPO. No benefit of the critic's initialization is shown.
results: plugins/research/docs/results.md#tülu-3-stages
