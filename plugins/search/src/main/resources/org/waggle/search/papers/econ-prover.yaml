title: "EconProver: Towards More Economical Test-Time Scaling for Automated Theorem Proving"
arxiv: "2509.12603"
purpose: search
names: [econ-prover, econ-prover-switch, econ-prover-heads]
experimental: [econ-prover]
summary: Reasons only where a direct answer fails, and spreads parallel samples over prefixes trained by difficulty.
deviations: >-
  Heads follow the prompt. They are text prefixes trained by GRPO unless a recipe sets soft and PPO's keys, as the
  comparison's does. The switch compares the mean rewards of the two modes. Any reward replaces the proof checker.
command: |-
  ./waggle train recipes/testbeds/two-modes.yaml
  ./waggle train recipes/testbeds/heads-start.yaml --run heads-start
  ./waggle compare recipes/arms/econ-prover.yaml
outcome: >-
  With one seed, the switch keeps most of the reasoning mode's accuracy with fewer tokens. Four heads solve more problems
  than one prefix, but a short training by difficulty adds nothing, whether they are soft or text.
results: plugins/search/docs/results.md#econprover
